import type { Clock, StoredMessage } from '@litebus/core'
import type { ContractSelector } from '@litebus/core/adapter'
import type { Dispatcher } from '../dispatcher.ts'
import { emptyPass, isEmpty, type LeasedPass, type LeaseExcept } from './leaser.ts'

/**
 * The periodic search for unhandled messages: those for which no live instance has a handler. Ordinary lease calls
 * leave them out. One pass of this search leases them, batch by batch, until none is left.
 *
 * The dispatcher then either resolves each message (forwards, ignores or dead-letters it), or lets it wait for an
 * instance that has a handler.
 */
export interface UnhandledPass {
  /**
   * Makes the next lease call of the polling loop. That is either `ordinary`, which leases messages that have a
   * handler, or a call of `lease` for unhandled messages. With `isDraining`, an empty ordinary call is always
   * followed by a search, so that `Processor.drain` ends only when both find nothing.
   */
  interleave(
    ordinary: () => Promise<LeasedPass>,
    lease: LeaseExcept,
    isDraining: boolean,
  ): Promise<LeasedPass>
  /** Leases the next batch of unhandled messages, even if no search is due. */
  next(lease: LeaseExcept): Promise<LeasedPass>
  /**
   * Records that this instance cannot process a message, and should not try it again for `delayMs`. Returns the delay
   * with which to release the message.
   *
   * Normally returns 0, so that another instance can lease the message at once. This processor's ordinary polls will
   * not take it back, because they lease only the contract versions in `dispatcher.handles`. If the dispatcher has
   * declined the message although its version is in that list, they would take it back, so the result is `delayMs`.
   */
  waits(message: StoredMessage, delayMs: number): number
}

/** A search for unhandled messages (those without a handler) starts once in this many poll intervals. */
const pollsPerPass = 5
/**
 * The size of the first batch in a search for messages that have no handler. It is small because leasing them may be
 * wasted work: if they must stay queued until a handler is deployed, they are just released. Once a message is
 * forwarded, ignored or dead-lettered, full batches follow.
 */
const sampleSize = 20
const shortestRestMs = 10
/**
 * After a search for messages without a handler, the next one is delayed by at least this multiple of the time that
 * the last lease call took, up to `longestRestMs`. A call of 2 seconds thus gives a pause of 20 seconds.
 */
const restPerSearch = 10
const longestRestMs = 60_000
/**
 * The maximum size of the skip list `waiting`. The search for messages without a handler skips the contract versions
 * that are known to be waiting for a handler to be deployed. When the list is full, the search stops leasing, since it
 * could not skip what it finds. A limit is needed because publishers can send any number of contract names.
 */
const maxWaiting = 1000

/**
 * Creates the search for messages that no instance has a handler for.
 *
 * The search first leases a small sample. If a message must stay queued until a handler is deployed, the dispatcher
 * says how long to wait. If all sampled messages of a contract version have to wait, the search leaves that version
 * out for that period. So however large a waiting backlog is, only one sample of it is leased per period.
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
  /**
   * The time at which all contract versions in `waiting` are included again in the search for messages without a
   * handler. They share one time, because separate times would produce many different lease filters. That would be
   * costly, because a store remembers for each filter where its last scan ended.
   */
  let waitingUntil = Infinity
  /** The ids of the current batch's messages that were released to wait for a handler. Undefined between batches. */
  let released: Set<string> | undefined
  let isUnderWay = false
  let isResolving = false
  let resolvedAt = -Infinity
  let dueAt = clock.monotonic()
  let hadTurn = true
  let hasBacklog = false
  let isGroupIdle = false

  /**
   * True if a search for messages that have no handler is under way or should start now.
   *
   * A search reads every row that waits in the queue, and the polling loop leases nothing else meanwhile. So a
   * backlog of messages that do have a handler postpones the search by up to `longestRestMs`. There is no postponement
   * if a previous search has forwarded, ignored or dead-lettered a message within the last `periodMs`.
   */
  const isDue = (): boolean => {
    const now = clock.monotonic()
    return isUnderWay || now >= dueAt + (hasBacklog && now - resolvedAt > periodMs ? longestRestMs : 0)
  }

  const rest = (searchMs: number): void => {
    const now = clock.monotonic()
    // Round up to a multiple of `periodMs`, so that all groups of this process search at the same moment. The store
    // can then serve the idle groups with shared queries.
    const periodic = (Math.floor(now / periodMs) + 1) * periodMs
    // Search again sooner if a message was recently forwarded, ignored or dead-lettered (`resolvedAt`). That makes
    // the next message of its ordering key available, which may lack a handler too.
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
      // Decide whether this call searches for unhandled messages (`hadTurn`) or makes an ordinary poll. A search that
      // is due has to wait in three cases:
      // - The previous call was a search too.
      // - The last poll found no due message at all in this handler group, not even an unhandled one (`isGroupIdle`).
      //   A search would find nothing, so it waits until a poll finds messages again.
      // - The batch of the last search is still being processed (`released` is set).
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
      // Decide whether the loop must wake early for the next search for messages without a handler. Forwarding,
      // ignoring or dead-lettering such a message frees the next message of its ordering key, which may lack a handler
      // too. So if a message was resolved in one of these ways within the last `pollMs` (`resolvedAt`), wake the loop
      // through `nextDueInMs`. Otherwise the search can wait for the next poll.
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
