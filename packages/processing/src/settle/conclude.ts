import type { Clock } from '@litebus/core'
import { backoffDelayMs, boundedDelayMs, type RefundedRun } from '@litebus/core/adapter'
import type { ErrorLog } from '../observe/error-log.ts'
import type { HeldWork } from '../held-work.ts'
import type { RunQueue } from '../run/run-queue.ts'
import type { Settler } from './settler.ts'

/**
 * Releases a row after a run that uses no attempt, together with the rows behind it. The store counts such runs, so their
 * delay grows across instances and restarts.
 */
export interface Refunds {
  /** The backoff continues as if each extra run had used an attempt. `adjust` returns the delay to apply. */
  extra(work: HeldWork, adjust: (backoffMs: number) => number): void
  /** An extra run after the last attempt has failed. Their number has no limit, so `askedMs` cannot shorten the backoff. */
  keptAlive(work: HeldWork, askedMs: number | undefined): void
  /** A stop has aborted the run. That is usual once, in a deployment, so the backoff starts with the second time. */
  aborted(work: HeldWork): void
}

/** An abort is no failure, so the handler's backoff does not apply. Without jitter, a stop releases its rows together. */
const abortBackoff = { initialDelayMs: 1000, maxDelayMs: 60_000, jitter: 'none' } as const
/** Each distinct delay takes a statement. */
const jitterSteps = 8

interface RefundOptions {
  readonly queue: RunQueue
  readonly settler: Settler
  readonly errorLog: ErrorLog
  readonly clock: Clock
}

/** Creates the refunds of one runner. */
export function createRefunds(
  { queue, settler, errorLog, clock }: RefundOptions,
  release: (work: HeldWork, delayMs: number) => void,
): Refunds {
  const refund = (work: HeldWork, kind: RefundedRun, delayAfter: (runs: number) => number): void => {
    const works = [work, ...queue.cutKey(work)]
    for (const each of works) each.markReturning()
    settler.countRun(work, kind, (runs) => {
      const delayMs = delayAfter(runs)
      for (const each of works) if (each.stage !== 'done') release(each, delayMs)
    })
  }
  const extra: Refunds['extra'] = (work, adjust) => {
    refund(work, 'extra', (runs) => adjust(backoffOf(work, work.envelope.attempt + runs - 1)))
  }
  return {
    extra,
    keptAlive(work, askedMs = 0) {
      const { maxAttempts } = work.policy.override ?? {}
      if (maxAttempts !== undefined) errorLog.exceedsAttempts(work.envelope.message, maxAttempts)
      extra(work, (backoffMs) => Math.max(backoffMs, boundedDelayMs(askedMs)))
    },
    aborted(work) {
      refund(work, 'aborted', (runs) => {
        if (runs === 1) return 0
        errorLog.abortedAgain(work.envelope.message, runs, clock.monotonic() - work.startedAt)
        return backoffDelayMs(runs - 1, abortBackoff, work.policy.random)
      })
    },
  }
}

function backoffOf({ policy }: HeldWork, attempt: number): number {
  return backoffDelayMs(attempt, policy.backoff, () => Math.ceil(policy.random() * jitterSteps) / jitterSteps)
}
