import type { Clock, StoredMessage } from '@litebus/core'
import type { ContractSelector } from '@litebus/core/adapter'
import type { Dispatcher } from '../dispatcher.ts'
import { emptyPass, isEmpty, type LeasedPass, type LeaseExcept } from './leaser.ts'

/** The periodic pass over the messages that no live instance handles. The dispatcher decides what becomes of them. */
export interface UnhandledPass {
  /** Runs the next lease of the loop: an ordinary one, or a batch of this pass. A drain ends only if both are empty. */
  interleave(
    ordinary: () => Promise<LeasedPass>,
    lease: LeaseExcept,
    isDraining: boolean,
  ): Promise<LeasedPass>
  /** Leases the next batch, whether or not the pass is due. */
  next(lease: LeaseExcept): Promise<LeasedPass>
  /** Records a message that has to wait. Returns the delay of its release, which is 0 unless this processor would lease it again. */
  waits(message: StoredMessage, delayMs: number): number
}

/** A pass starts once in this many poll intervals. */
const pollsPerPass = 5
/** The batch size until a batch has resolved a message. */
const sampleSize = 20
const shortestRestMs = 10
/** A slow search is followed by a rest of this multiple of its duration, up to `longestRestMs`. */
const restPerSearch = 10
const longestRestMs = 60_000
/** Contract names come from publishers, so their number is limited. */
const maxWaiting = 1000

/**
 * If all messages of a contract version in a batch have to wait, that version is left out until their delay has passed.
 * So a backlog that merely waits costs one sample for each delay, whatever its size.
 */
export function createUnhandledPass({
  dispatcher,
  clock,
  pollMs,
}: {
  readonly dispatcher: Dispatcher
  readonly clock: Clock
  readonly pollMs: number
}): UnhandledPass {
  const { handles = [] } = dispatcher
  const periodMs = pollsPerPass * pollMs
  const waiting = new Map<string, ContractSelector>()
  /** One deadline for all versions keeps the filters few, and a store keeps a scan position for each filter. */
  let waitingUntil = Infinity
  /** Ids of the messages of the current batch that have to wait; undefined between batches. */
  let released: Set<string> | undefined
  let isUnderWay = false
  let isResolving = false
  let resolvedAt = -Infinity
  let dueAt = clock.monotonic()
  let hadTurn = true
  let hasBacklog = false
  let isGroupIdle = false

  /** A search reads every waiting row, and holds up the loop meanwhile. So it lets a backlog drain first. */
  const isDue = (): boolean => {
    const now = clock.monotonic()
    return isUnderWay || now >= dueAt + (hasBacklog && now - resolvedAt > periodMs ? longestRestMs : 0)
  }

  const rest = (searchMs: number): void => {
    const now = clock.monotonic()
    // All groups use the same multiples of the period, so that idle ones share their queries.
    const periodic = (Math.floor(now / periodMs) + 1) * periodMs
    // A resolved message unblocks its key, whose later messages may be unhandled too.
    const soon = now + Math.max(shortestRestMs, now - resolvedAt)
    dueAt = Math.max(Math.min(periodic, soon), now + Math.min(restPerSearch * searchMs, longestRestMs))
    isUnderWay = isResolving = false
  }
  const conclude = (messages: readonly StoredMessage[]): void => {
    const resolved = new Set(messages.filter(({ id }) => released?.has(id) !== true).map(versionOf))
    for (const message of messages.filter((one) => !resolved.has(versionOf(one))))
      waiting.set(versionOf(message), { name: message.contractName, versions: [message.contractVersion] })
    released = undefined
    isResolving = resolved.size > 0
    if (isResolving) resolvedAt = clock.monotonic()
  }
  const next: UnhandledPass['next'] = async (lease) => {
    if (released !== undefined) return emptyPass()
    const startedAt = clock.monotonic()
    if (!isUnderWay && startedAt >= waitingUntil) {
      waiting.clear()
      waitingUntil = Infinity
    }
    released = new Set()
    let leased = emptyPass()
    try {
      const elsewhere = (await dispatcher.handledElsewhere?.()) ?? []
      if (waiting.size < maxWaiting)
        leased = await lease(
          [...handles, ...elsewhere, ...waiting.values()],
          isResolving ? Infinity : sampleSize,
        )
      return leased
    } finally {
      const { envelopes, more } = leased.batch
      isUnderWay = more || envelopes.length > 0
      if (!isUnderWay) rest(clock.monotonic() - startedAt)
      void leased.pass.finished.then(() => {
        conclude(envelopes.map(({ message }) => message))
      })
    }
  }
  return {
    next,
    async interleave(ordinary, lease, isDraining) {
      // In an idle group the ordinary poll goes first, since it may show that there is nothing to search.
      hadTurn = !hadTurn && !isGroupIdle && released === undefined && isDue()
      if (hadTurn) {
        const { pass, batch } = await next(lease)
        return { pass, batch: { ...batch, more: true } }
      }
      const { pass, batch } = await ordinary()
      hasBacklog = batch.more && batch.envelopes.length > 0
      isGroupIdle = batch.isGroupIdle === true
      if (released !== undefined) return { pass, batch }
      if (isDraining && isEmpty(batch)) return next(lease)
      if (isGroupIdle && isDue()) rest(0)
      const now = clock.monotonic()
      if (isDue()) return { pass, batch: { ...batch, more: true } }
      // Otherwise a regular poll is early enough.
      if (now - resolvedAt > pollMs) return { pass, batch }
      return { pass, batch: { ...batch, nextDueInMs: Math.min(batch.nextDueInMs ?? Infinity, dueAt - now) } }
    },
    waits({ id, contractName, contractVersion }, delayMs) {
      if (
        handles.some(
          ({ name, versions }) => name === contractName && (versions?.includes(contractVersion) ?? true),
        )
      )
        return delayMs
      released?.add(id)
      waitingUntil = Math.min(waitingUntil, clock.monotonic() + delayMs)
      return 0
    },
  }
}

function versionOf({ contractName, contractVersion }: StoredMessage): string {
  return `${String(contractVersion)}:${contractName}`
}
