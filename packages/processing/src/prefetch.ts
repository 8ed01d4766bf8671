import type { Clock } from '@litebus/core'
import type { LeasedEnvelope, Timer, ProcessorLimits } from '@litebus/core/adapter'
import type { DispatchPolicies } from './dispatch-policies.ts'
import type { Dispatcher } from './dispatcher.ts'
import type { HeldWork } from './held-work.ts'
import type { RunQueue } from './run/run-queue.ts'
import type { Runner } from './run/runner.ts'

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
