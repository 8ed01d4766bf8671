/* What becomes of a stored message whose group has no handler for it in this release. */
import { uuidV7, type StoredMessage } from '@litebus/core'
import type { NewMessage, ServiceInstance } from '@litebus/core/adapter'
import { defaultGroup, forwardedCopy, lineageOfRow } from '@litebus/core/internal'
import type { BusPlan } from './plan.ts'
import type { ContractView, Subscription } from './subscription-view.ts'
import type { Subscriptions } from './subscriptions.ts'

/** The rows that replace a message: none if it is ignored, and undefined if it waits for another instance. */
export function replacementOf<TTransaction>(
  message: StoredMessage,
  { groups }: Pick<BusPlan<TTransaction>, 'groups'>,
  { views, isRemoved }: Subscriptions,
): readonly NewMessage[] | undefined {
  const { contractName: contract, group = defaultGroup } = message
  const view = views.get(contract)
  if (view?.current.some((row) => row.group === group) === true) return undefined
  const lineage = lineageOfRow(message)
  const isDropped = [group, ...(view?.groupsOf(lineage) ?? [])].some((name) =>
    isRemoved({ contract, group: name }),
  )
  const targets = view === undefined ? [] : targetsOf(message, view, isDropped)
  if (targets?.length !== 0) return targets?.map((target) => forwardedCopy(message, target))
  const isDelivery = group === defaultGroup && message.sourceId !== undefined
  return isDropped || (isDelivery && groups[0]?.ignoresDelivery(contract) === true) ? [] : undefined
}

/**
 * Instances can disagree about the direction of a move until all have recorded and read their subscriptions. A row that has
 * just arrived in a group therefore stays for a second, which lets the instance that sent it there lease it.
 */
export function wasJustForwarded({ originalId, createdAt }: StoredMessage, now: number): boolean {
  return originalId !== undefined && Math.abs(now - createdAt.getTime()) < 1000
}

function targetsOf(
  message: StoredMessage,
  { current, recorded }: ContractView,
  isDropped: boolean,
): readonly Subscription[] | undefined {
  const { group = defaultGroup } = message
  const moved = current.filter(({ movedFrom }) => movedFrom === group)
  const successor = current.find(({ lineage }) => lineage === lineageOfRow(message))
  if (successor !== undefined) {
    // While both releases run, a forwarded row moves only to the newer subscription, or it could go back and forth.
    const isBackwards = recorded.some((row) => row.group === group && row.ageMs < successor.ageMs)
    if (isBackwards && message.originalId !== undefined) return undefined
    // A handler that was split has several successors, which subscribed together.
    return moved.includes(successor) ? moved.filter(({ ageMs }) => ageMs === successor.ageMs) : [successor]
  }
  if (moved.length > 0 && !isDropped) return moved
  // It may have been stored before any group had subscribed.
  return group === defaultGroup && (message.lineage ?? message.originalId) === undefined ? current : []
}

/**
 * Forwards one batch from each group that a handler of this instance has left, and that no instance polls. Such rows
 * remain after the rollback of a move, or if `movedFrom` was removed early. Returns whether more may be left.
 */
export async function forwardStranded<TTransaction>(
  plan: BusPlan<TTransaction>,
  subscriptions: Subscriptions,
  instances: readonly ServiceInstance[],
): Promise<boolean> {
  const { inbox } = plan.storage
  if (inbox.forward === undefined || plan.options.sendOnly) return false
  const polled = new Set([defaultGroup, ...instances.flatMap(({ groups = [] }) => groups)])
  const stranded = new Map<string, string[]>()
  for (const [contract, view] of subscriptions.views)
    for (const group of view.own.flatMap(({ lineage }) => view.groupsOf(lineage)))
      if (!polled.has(group) && !view.recorded.some((row) => row.group === group))
        stranded.set(group, [...(stranded.get(group) ?? []), contract])
  let hasMore = false
  for (const [group, contracts] of stranded) {
    const { envelopes, more } = await inbox.lease({
      ...strandedLease,
      owner: `forward-${uuidV7()}`,
      group,
      contracts,
    })
    const open = new Set(envelopes.map(({ lease }) => lease))
    try {
      for (const { lease, message } of envelopes) {
        const rows = replacementOf(message, plan, subscriptions)
        if (rows === undefined) break
        await inbox.forward(lease, rows)
        open.delete(lease)
      }
    } finally {
      if (open.size > 0) await inbox.release([...open])
    }
    hasMore ||= open.size === 0 && (more || envelopes.length > 0)
  }
  return hasMore
}

/** No handler runs under these leases, so they never make a dead letter. */
const strandedLease = { limit: 100, maxBytes: 4 * 1024 * 1024, leaseMs: 60_000, maxAttempts: 1_000_000 }
