import type { Clock } from '@litebus/core'
import type { Timer, ProcessorLimits } from '@litebus/core/adapter'
import type { HeldWork } from '../held-work.ts'
import type { HeldLeases } from '../held-leases.ts'
import type { ErrorLog } from '../observe/error-log.ts'

/**
 * Aborts dispatches that exceed their timeout, and stops waiting for those that do not end after the abort.
 */
export interface ExecutionWatch {
  /** Starts the timer if any rows are held. */
  ensureWatching(): void
  stop(): void
}

interface ExecutionWatchOptions {
  readonly held: HeldLeases
  /** The shortest timeout of any dispatch, in milliseconds. */
  readonly executionBudgetMs: number
  /** How long a dispatch may take to end after its signal was aborted, in milliseconds. */
  readonly abortWaitMs: number
  /** Longest interval between checks, in milliseconds. */
  readonly heartbeatMs: number
  readonly clock: Clock
  /** The limits in effect. */
  readonly limits: () => ProcessorLimits
  /**
   * Receives a warning, at most every ten minutes, when all slots are in use by dispatches that have each been
   * running for over five minutes.
   */
  readonly errorLog: ErrorLog
  /** Called for a dispatch that is still running `abortWaitMs` after it was aborted. */
  readonly onGivenUp: (work: HeldWork) => void
}

const standstillMs = 300_000

/**
 * Creates the component that enforces the timeouts of one processor. It uses one timer, set to the earliest
 * deadline, instead of a timer per message.
 */
export function createExecutionWatch(options: ExecutionWatchOptions): ExecutionWatch {
  const { held, clock, executionBudgetMs, abortWaitMs, heartbeatMs, onGivenUp } = options
  const longestMs = Math.min(heartbeatMs, executionBudgetMs)
  let timer: Timer | undefined
  let stopped = false
  let warnedAt = Number.NEGATIVE_INFINITY

  /**
   * Warns if all slots are taken by long dispatches. Long handlers may be intended, but the warning helps an operator
   * to explain a backlog.
   */
  const warnOfStandstill = (now: number): void => {
    if (now - warnedAt < 2 * standstillMs) return
    // Count the slots that long dispatches occupy. The rows of a batch share one slot, and all but the first have
    // an `endsAt` of `Infinity`, so the filter keeps one row per slot.
    const old = held
      .all()
      .filter(
        ({ stage, startedAt, endsAt }) =>
          stage === 'running' && endsAt !== Infinity && now - startedAt > standstillMs,
      )
    const { concurrency } = options.limits()
    if (old.length < concurrency) return
    warnedAt = now
    options.errorLog.standstill(concurrency)
  }
  const check = (): void => {
    timer = undefined
    const now = clock.monotonic()
    let next = now + longestMs
    for (const work of held.all()) {
      if (work.stage !== 'running') continue
      if (work.endsAt <= now) end(work, now)
      if (work.endsAt > now) next = Math.min(next, work.endsAt)
    }
    warnOfStandstill(now)
    schedule(next - now)
  }
  const end = (work: HeldWork, now: number): void => {
    if (work.cancelled) {
      onGivenUp(work)
      return
    }
    work.overdue = true
    work.endsAt = now + abortWaitMs
    work.abort()
  }
  const schedule = (delayMs: number): void => {
    if (timer !== undefined || stopped || held.size === 0) return
    timer = clock.schedule(delayMs, check)
  }
  return {
    ensureWatching() {
      schedule(longestMs)
    },
    stop() {
      stopped = true
      timer?.cancel()
      timer = undefined
    },
  }
}

/**
 * Limits the slots used by messages that have timed out before. A hung handler holds its slot for its whole
 * timeout, which is longer than the backoff, so the retries of such messages could otherwise fill every slot.
 */
export interface OverdueShare {
  /**
   * True if the message may start. False if the message has timed out before, and messages that have timed out
   * before already use a quarter of the slots.
   */
  enter(messageId: string): boolean
  /** Records the end of a dispatch. `overdue` is true if the dispatch has exceeded its timeout. */
  leave(messageId: string, overdue: boolean): void
}

const maxRemembered = 10_000

/** Limits the messages that have timed out before to a quarter of the slots, but at least one slot. */
export function createOverdueShare(concurrency: () => number): OverdueShare {
  const share = (): number => Math.max(1, Math.floor(concurrency() / 4))
  const timedOut = new Set<string>()
  /**
   * The running messages that have timed out before. They cannot be derived from `timedOut`, which is cleared
   * when it grows too large.
   */
  const running = new Set<string>()
  return {
    enter(messageId) {
      if (timedOut.size === 0 || !timedOut.has(messageId)) return true
      if (running.size >= share()) return false
      running.add(messageId)
      return true
    },
    leave(messageId, overdue) {
      if (running.size > 0 && running.delete(messageId)) timedOut.delete(messageId)
      if (!overdue) return
      if (timedOut.size >= maxRemembered) timedOut.clear()
      timedOut.add(messageId)
    },
  }
}
