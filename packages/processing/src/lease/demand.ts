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
  /** Row limit per ordering key for the next batch. `behind`: rows already queued behind another of their key. */
  mostPerKey(behind: number): number
  /** Records the duration of one pass. */
  observe(rows: number, durationMs: number): void
}

/** How far ahead rows are leased: about the round trip of a lease. */
const aheadMs = 20

/** Target time for starting all rows of a batch. Larger batches would withhold work from idle instances. */
const longestBatchMs = 1000

/** Up to this many batches may be unfinished, and as many may await settlement: lease, dispatch and settle overlap. */
const batches = 3

/**
 * Adapts prefetch to handler speed: fast handlers find rows waiting, slow ones leave rows to other instances. Prefetch
 * is at least `concurrency`, capped at `batchSize`. Finished rows do not block leasing while settles keep up; otherwise
 * a relay would stall on every settle.
 *
 * The lease limit starts at `concurrency`, doubles after a full batch is consumed quickly, and shrinks after a slow
 * one. A failed call halves it, down to one row, since large messages may not arrive in time together.
 *
 * Rows queued behind another of their key do not block leasing, or one slow key would stall all others. There is room
 * for two batches of them, and a key gets a quarter of what is left. If one key took it all, the others would need a
 * lease call per message.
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
      // Half counts as full: a store may split the limit between due and new messages.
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
  /** Has to be called after the free slots were filled. */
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
 * While all slots are in use, it also cuts the runs of keys short. Their next rows would refill the slots without a lease
 * call, so the store could not put other keys or higher priorities first.
 */
export function createPrefetch(options: PrefetchOptions): Prefetch {
  const { clock, limits, policies, queue, runner } = options
  const { batches } = options.dispatcher
  /** While prefetching is suspended: since when starts are counted, and their number at that time. */
  let suspended: { readonly at: number; readonly starts: number } | undefined
  let rowsPerSlot = 1
  let mayHoldOnlyAttempt = false
  let timer: Timer | undefined

  const suspend = (): void => {
    suspended = { at: clock.monotonic(), starts: runner.starts }
  }
  /** The rows of a split batch stay: after a release they would form the failing batch again. */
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
      // A suspect stays: it is the next to start, and would otherwise have to wait for its turn again.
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
      // The lease has counted the attempt, so a crash would dead-letter such a row.
      if (mayHoldOnlyAttempt) release((work) => work.isLastAttempt && mayNeverHaveRun(work.envelope))
      mayHoldOnlyAttempt = false
      schedule()
    },
    close() {
      timer?.cancel()
    },
  }
}
