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
  /**
   * Records how long it took to finish all `rows` of one leased batch, in order to estimate the speed of the
   * handlers.
   */
  observe(rows: number, durationMs: number): void
}

/**
 * The processor prefetches enough rows to keep its handlers busy for this many milliseconds, which is about the
 * round trip of a lease call.
 */
const aheadMs = 20

/** Target time for starting all rows of a batch. Larger batches would withhold work from idle instances. */
const longestBatchMs = 1000

/**
 * A processor may hold this many batches of unfinished rows (startable or running). Separately, it may hold this many
 * batches of finished rows whose outcomes are not stored yet. Allowing several batches lets leasing, dispatching and
 * settling overlap.
 */
const batches = 3

/**
 * Adapts prefetching to the speed of the handlers, so that fast handlers always find rows waiting, and slow
 * handlers leave rows to other instances.
 *
 * When to lease: the next lease call starts once few rows are waiting for a slot. That threshold grows with the speed
 * of the handlers, from `concurrency` up to `batchSize`. Leasing continues while the outcomes of finished rows are
 * being stored, so that a relay need not pause for each such write. It pauses only when three batches of outcomes are
 * waiting to be stored.
 *
 * How many rows: the row limit of a lease call starts at `concurrency`. After a full batch, the time until the next
 * call shows how fast the handlers are. If that time is at most a second, the limit doubles. If it is longer, the
 * limit shrinks to one second's worth of rows: 100 rows in four seconds give a limit of 25. A failed call halves
 * the limit, down to one row, because the call may have timed out on too many large messages.
 *
 * How many rows per ordering key: a row is "behind" if it waits for an earlier row of its key. Such rows do not count
 * towards the threshold above. If they did, one slow key could postpone the next lease call and stall all other keys.
 * But they do reduce how many rows per key the next call leases. There is room for 2 * `batchSize` rows that are
 * behind, and each key may lease a quarter of the free room, but at least 1 row. With a `batchSize` of 100 and 120
 * rows behind, that is (200 - 120) / 4 = 20. Without the division by 4, one busy key could fill the room in a single
 * call, and every key would then get only one row per call.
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
      // The time since the last call measures the speed of the handlers only if that call returned a full
      // batch. Otherwise the handlers may have been idle.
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
      // Half of the limit counts as a full batch. A store may reserve one part of the limit for delayed messages
      // that have become due, and the rest for new messages. A backlog of only one kind then fills only its part of
      // the batch.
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

/** Decides whether the polling loop may hold rows for which it has no free slot. */
export interface Prefetch {
  /** How many rows may be leased now; infinite while prefetching. */
  limit(): number
  /** Records a leased batch. */
  leased(envelopes: readonly LeasedEnvelope[]): void
  /**
   * Each lease counts an attempt, so crashes can bring a prefetched row to its last attempt before its handler has
   * ever run. One more crash would dead-letter it. This method releases the queued rows that may be in that state.
   *
   * It also starts the timer that releases the other rows if they wait too long. Call it after the free slots were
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

/**
 * The interval at which the queued rows are checked. A row that is waiting for a slot at two consecutive checks
 * is released, so it waits for two to four seconds.
 */
const checkMs = 2000

/**
 * Prefetching is suspended when rows wait too long for a slot. It resumes once the processor starts this many handler
 * runs per slot within `checkMs`: with 10 slots, 80 runs in two seconds.
 */
const resumeTurns = 8

/**
 * Releases rows that do not start soon, so that other instances can run them. After such a release, the polling
 * loop leases only for free slots until its handlers are fast again; otherwise it would take the same rows back.
 *
 * One ordering key with many prefetched rows could refill every freed slot. The processor would then make no lease
 * call, so the store could not give it other keys or higher priorities. To prevent that, rows that wait for an earlier
 * row of their key are released too while all slots are in use.
 */
export function createPrefetch(options: PrefetchOptions): Prefetch {
  const { clock, limits, policies, queue, runner } = options
  const { batches } = options.dispatcher
  /**
   * Set while prefetching is suspended. To decide when to resume, the processor counts the dispatches that it starts
   * within a window of `checkMs`. `at` is the time at which the current window began, and `starts` is the value of
   * the counter `runner.starts` at that time.
   */
  let suspended: { readonly at: number; readonly starts: number } | undefined
  let rowsPerSlot = 1
  let mayHoldOnlyAttempt = false
  let timer: Timer | undefined

  const suspend = (): void => {
    suspended = { at: clock.monotonic(), starts: runner.starts }
  }
  /**
   * True if a queued row may be released. False for the rows of a batch that has failed and was split, because
   * after a release those rows would form the failing batch again.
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
      // A suspect is not released, because it is already the next row to start. An instance has to interrupt its
      // other work in order to lease a suspect, so a released suspect would have to wait for the next such
      // interruption.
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
