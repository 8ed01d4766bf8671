import type { Clock } from '@litebus/core'
import type { LeasedEnvelope, Timer, ProcessorLimits } from '@litebus/core/adapter'
import type { DispatchPolicies } from '../settle/retry-policy.ts'
import type { Dispatcher } from '../dispatcher.ts'
import type { HeldWork } from '../held-work.ts'
import type { RunQueue } from '../run/run-queue.ts'
import type { Runner } from '../run/runner.ts'

/** Decides when to lease the next batch, and how large it is. */
export interface Demand {
  /**
   * Whether to lease another batch. `startable` rows wait only for a slot, `running` rows are being dispatched, and
   * `settling` rows wait for their outcome to be persisted.
   */
  hasRoom(startable: number, running: number, settling: number): boolean
  /** Row limit for the lease call that starts now. */
  limit(nowMs: number): number
  /** Records how many rows were leased, and whether the store has more. */
  leased(rows: number, more: boolean): void
  /** Records that a lease call failed, or returned after its leases had expired. */
  failed(): void
  /**
   * The row limit per ordering key for the next batch. `behind` is the number of queued rows that wait for an earlier
   * row of their key.
   */
  mostPerKey(behind: number): number
  /** Records the duration of one pass. */
  observe(rows: number, durationMs: number): void
}

/**
 * The processor keeps rows for this many milliseconds of work in advance. That is about the round trip of a lease call.
 */
const aheadMs = 20

/** Target time for starting all rows of a batch. Larger batches would withhold work from idle instances. */
const longestBatchMs = 1000

/**
 * Up to this many batches may be unfinished, and as many may wait to be settled, so that leasing, dispatching and
 * settling overlap.
 */
const batches = 3

/**
 * Adapts prefetching to the speed of the handlers: fast handlers find rows waiting, and slow handlers leave rows to
 * other instances. The number of prefetched rows is at least `concurrency`, but at most `batchSize`. Finished rows do
 * not block leasing while settling keeps up; otherwise a relay would stall on every settle.
 *
 * The row limit of a lease call starts at `concurrency`. It doubles after a full batch was consumed quickly, and
 * shrinks after a slow batch. A failed call halves it, down to one row, since many large messages may not arrive in
 * time.
 *
 * Rows that wait for an earlier row of their key do not block leasing, or one slow key would stall all others. There is
 * room for two batches of such rows, and each key gets a quarter of the room that is left. If one key took all of the
 * room, the other keys would need a lease call per message.
 */
export function createDemand({
  concurrency,
  batchSize,
  maxPerKey,
}: {
  readonly concurrency: number
  readonly batchSize: number
  readonly maxPerKey: number
}): Demand {
  const least = Math.min(concurrency, batchSize)
  const mostUnfinished = Math.max(batches * batchSize, concurrency + batchSize)
  const mostFinished = batches * batchSize
  let rowsPerMs = 0
  let limit = least
  let lastMs = Number.NEGATIVE_INFINITY
  let wasFull = false
  let ceiling = batchSize
  return {
    hasRoom(startable, running, settling) {
      const lowWater = Math.max(least, Math.min(batchSize, Math.floor(rowsPerMs * aheadMs)))
      return (
        startable <= lowWater && startable + running + batchSize <= mostUnfinished && settling < mostFinished
      )
    },
    limit(nowMs) {
      // Elapsed time reflects handler speed only if there was a backlog throughout.
      if (wasFull) {
        const lastedMs = nowMs - lastMs
        const fitting = lastedMs > longestBatchMs ? (limit * longestBatchMs) / lastedMs : 2 * limit
        limit = Math.max(least, Math.min(batchSize, Math.floor(fitting)))
      }
      lastMs = nowMs
      wasFull = false
      return Math.min(limit, ceiling)
    },
    leased(rows, more) {
      // Half of the limit counts as a full batch, because a store may split the limit between due and new messages.
      wasFull = more && rows >= limit / 2
      ceiling = Math.min(batchSize, 2 * ceiling)
    },
    failed() {
      ceiling = Math.ceil(Math.min(limit, ceiling) / 2)
    },
    mostPerKey: (behind) =>
      behind === 0 ? maxPerKey : Math.max(1, Math.min(maxPerKey, Math.floor((2 * batchSize - behind) / 4))),
    observe(rows, durationMs) {
      const rate = rows / Math.max(durationMs, 0.01)
      rowsPerMs = rowsPerMs === 0 ? rate : rowsPerMs * 0.7 + rate * 0.3
    },
  }
}

/** Decides whether the loop may hold rows for which it has no free slot. */
export interface Prefetch {
  /** How many rows may be leased now; infinite while prefetching. */
  limit(): number
  /** Records a leased batch. */
  leased(envelopes: readonly LeasedEnvelope[]): void
  /**
   * Releases the queued rows that must not wait, and starts the timer for the others. Call it after the free slots were
   * filled.
   */
  watchQueue(): void
  /** Cancels its timer. */
  close(): void
}

interface PrefetchOptions {
  readonly clock: Clock
  readonly limits: () => ProcessorLimits
  readonly dispatcher: Dispatcher
  readonly policies: DispatchPolicies
  readonly queue: RunQueue
  readonly runner: Runner
}

/** A row that waits for a slot at two consecutive checks is released. */
const checkMs = 2000

/** Prefetching resumes when the slots have been filled this many times within `checkMs`. */
const resumeTurns = 8

/**
 * Releases rows that do not start soon, so that other instances can run them. The loop then leases only for free slots
 * until its handlers are fast again; otherwise it would take the same rows back.
 *
 * While all slots are in use, the rows that wait behind an earlier row of their key are released too. Otherwise those
 * rows would refill the slots without a lease call, and the store could not put other keys or higher priorities first.
 */
export function createPrefetch(options: PrefetchOptions): Prefetch {
  const { clock, limits, policies, queue, runner } = options
  const { batches } = options.dispatcher
  /**
   * Set while prefetching is suspended: the start of the current measurement, and the value of `runner.starts` at that
   * time.
   */
  let suspended: { readonly at: number; readonly starts: number } | undefined
  let rowsPerSlot = 1
  let mayHoldOnlyAttempt = false
  let timer: Timer | undefined

  const suspend = (): void => {
    suspended = { at: clock.monotonic(), starts: runner.starts }
  }
  /**
   * The rows of a batch that has failed and was split are not released, because they would form the failing batch
   * again.
   */
  const mayRelease = (work: HeldWork): boolean => work.batchLimit === Infinity
  const release = (matches: (work: HeldWork) => boolean): void => {
    const works = queue.takeStartable((work) => mayRelease(work) && matches(work))
    if (works.length > 0) suspend()
    runner.release(works)
  }
  const schedule = (): void => {
    if (timer !== undefined || queue.startable + queue.behind === 0) return
    const waiting = new WeakSet(queue.listStartable())
    const behind = new WeakSet(queue.listBehind())
    timer = clock.schedule(checkMs, () => {
      timer = undefined
      // A suspect is not released. It is the next row to start, and would otherwise have to wait for the suspects' turn
      // again.
      release((work) => waiting.has(work) && !work.envelope.suspect)
      if (runner.freeSlots === 0)
        runner.release(queue.takeBehind((work) => mayRelease(work) && behind.has(work)))
      schedule()
    })
  }
  const mayNeverHaveRun = ({ suspect }: LeasedEnvelope): boolean => suspect || policies.forbidsPrefetch
  return {
    limit: () =>
      suspended === undefined && !policies.forbidsPrefetch
        ? Infinity
        : runner.freeSlots * rowsPerSlot - queue.startable,
    leased(envelopes) {
      const last = envelopes.at(-1)
      if (last === undefined) return
      rowsPerSlot = last.attempt === 1 ? (batches?.of(last.message)?.maxMessages ?? 1) : 1
      mayHoldOnlyAttempt ||= mayNeverHaveRun(last)
      if (suspended === undefined) return
      if (clock.monotonic() - suspended.at > checkMs) suspend()
      else if (runner.starts - suspended.starts >= resumeTurns * limits().concurrency) suspended = undefined
    },
    watchQueue() {
      // A row on its last attempt must not wait here. Its lease has counted that attempt, so a crash would make the row
      // a dead letter although it never ran.
      if (mayHoldOnlyAttempt) release((work) => work.isLastAttempt && mayNeverHaveRun(work.envelope))
      mayHoldOnlyAttempt = false
      schedule()
    },
    close() {
      timer?.cancel()
    },
  }
}
