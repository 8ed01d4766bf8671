/* What becomes of a stored message whose group has no handler for it in this release. */
import { silentLogger, type StoredMessage } from '@litebus/core'
import type { ContractSelector, NewMessage, ServiceInstance } from '@litebus/core/adapter'
import { defaultGroup, forwardedCopy, lineageOfRow } from '@litebus/core/internal'
import { createWiredInboxProcessor } from '@litebus/inbox/internal'
import { combineUnreadableHandlers } from '@litebus/ingress/internal'
import type { BusPlan } from '../plan/plan.ts'
import type { ContractView, Subscription } from './subscription-view.ts'
import type { Subscriptions } from './subscriptions.ts'

/** The contract versions that some instances handle in a group. */
export function handledIn(group: string, instances: readonly ServiceInstance[]): ContractSelector[] {
  return instances.flatMap(({ leases = [] }) => leases.filter((selector) => selector.group === group))
}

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
    const others = moved.filter((row) => row !== successor && row.ageMs === successor.ageMs)
    // The first one inherits the steps.
    return moved.includes(successor) ? [successor, ...others] : [successor]
  }
  if (moved.length > 0 && !isDropped) return moved
  // It may have been stored before any group had subscribed.
  return group === defaultGroup && (message.lineage ?? message.originalId) === undefined ? current : []
}

/**
 * Runs the pass over unhandled messages for each group that a handler of this instance has left, and that no instance
 * polls. Rows remain there after the rollback of a move, or if `movedFrom` was removed early. Returns whether more may be left.
 */
export async function forwardStranded<TTransaction>(
  plan: BusPlan<TTransaction>,
  subscriptions: Subscriptions,
  instances: readonly ServiceInstance[],
): Promise<boolean> {
  const { inbox } = plan.storage
  if (plan.options.sendOnly) return false
  const polled = new Set([defaultGroup, ...instances.flatMap(({ groups = [] }) => groups)])
  const stranded = new Map<string, string[]>()
  for (const [contract, view] of subscriptions.views)
    for (const group of view.own.flatMap(({ lineage }) => view.groupsOf(lineage)))
      if (!polled.has(group) && !view.recorded.some((row) => row.group === group))
        stranded.set(group, [...(stranded.get(group) ?? []), contract])
  let hasMore = false
  for (const [group, contracts] of stranded) {
    await using processor = createWiredInboxProcessor(
      {
        store: inbox,
        group,
        handlers: [combineUnreadableHandlers(new Map())],
        // No handler runs under these leases, so they never make a dead letter.
        maxAttempts: 1_000_000,
        clock: plan.options.clock,
        logger: silentLogger,
      },
      {
        replaceUnhandled: (message) =>
          Promise.resolve(
            contracts.includes(message.contractName)
              ? replacementOf(message, plan, subscriptions)
              : undefined,
          ),
        // Other handlers may still be subscribed in this group, in a process that is down.
        handledElsewhere: () =>
          Promise.resolve(
            [...subscriptions.views.keys()]
              .filter((name) => !contracts.includes(name))
              .map((name) => ({ name })),
          ),
      },
    )
    const { succeeded } = await processor.processPending()
    hasMore ||= succeeded > 0
  }
  return hasMore
}
