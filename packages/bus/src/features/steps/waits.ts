/* Decides which waiting call of a run continues next. */
import { abortCodes } from '@litebus/core/internal'
import { isAborted, type Call, type Wait } from './call.ts'
import { Aborted } from './run-end.ts'

/**
 * How often a run checks the store for signals and finished children while it stays alive, for example during a
 * parallel step. The interval is 250 ms, plus 25 ms per waiting call. The run has to poll, because the store
 * wakes a message only while the message is not leased.
 */
const pollMs = { min: 250, perWait: 25 }

/**
 * The longest time by which an overdue wait is put off.
 *
 * Suppose that two sleeps were due 20 s apart, and both are overdue after an outage. The first ends at once, and the
 * second is put off by 20 s. The step that follows the first sleep thus keeps its head start of 20 s over the second
 * sleep, which may be its deadline.
 */
const maxHeadStartMs = 60_000

/** A wait that has begun, with the functions that continue its call. */
export interface Waiting extends Wait {
  readonly call: Call
  readonly since: number
  /**
   * A later due time for an overdue wait, which replaces `dueAt` while a step is running. For example, if this wait
   * was due 20 s after another overdue wait, it is now due 20 s after that other wait has actually ended.
   */
  laterDueAt?: number
  readonly resolve: (isDue: boolean) => void
  readonly reject: (error: Aborted) => void
}

/**
 * Returns the waits that can end normally, sorted by which ends first. Leaves out waits without a due time, and waits
 * that the cancellation of the job is going to reject.
 *
 * `isLingering` is true after the workflow's function has ended. Of the remaining waits, only two kinds are then
 * returned:
 * - Waits that continue after the function (see `outlastsFunction`).
 * - Waits of an aborted call that still has to finish something, such as waiting for its cancelled children to stop.
 */
export function pendingWaits(all: Iterable<Waiting>, cancelledAt: number, isLingering: boolean): Waiting[] {
  return [...all]
    .filter((wait) => wait.dueAt < Infinity && !isStopped(wait, cancelledAt))
    .filter((wait) => !isLingering || outlastsFunction(wait) || isAborted(wait.call))
    .sort((a, b) => (a.happenedAt ?? Infinity) - (b.happenedAt ?? Infinity) || a.dueAt - b.dueAt)
}

/**
 * Picks the next waiting call that has to be resumed because it was aborted. If the result has an `error`, the caller
 * rejects the wait with that error. Without an `error`, the caller lets the call check the store again.
 *
 * If the `AbortSignal` in the call's option `signal` has aborted, the wait is rejected at once. After a cancellation
 * of the job, the wait is rejected only when both of these conditions hold:
 * - All aborted step attempts and children have ended.
 * - The workflow has received everything that `sendSignal` had sent to it before the cancellation.
 *
 * Without these conditions, the function's cleanup could run before the effect that it is meant to undo.
 */
export function nextAborted(
  all: Iterable<Waiting>,
  running: Iterable<Call>,
  cancelledAt: number,
): { readonly wait: Waiting; readonly error?: Aborted } | undefined {
  const waits = [...all]
  const aborted = waits.filter(({ call }) => isAborted(call))
  const polling = aborted.find(({ onAbort }) => onAbort === 'poll')
  if (polling !== undefined) return { wait: polling }
  const isQuiet =
    [...running].every(({ mustFinish }) => mustFinish === true) &&
    waits.every((wait) =>
      wait.call.mustFinish === true ? !hasEarlierEvent(wait, cancelledAt) : isStopped(wait, cancelledAt),
    )
  for (const wait of aborted.filter(({ onAbort = 'reject' }) => onAbort === 'reject')) {
    if (wait.call.signal?.aborted === true) return { wait, error: new Aborted(abortCodes.bySignal) }
    if (isQuiet && isStopped(wait, cancelledAt))
      return { wait, error: new Aborted(abortCodes.byCancellation) }
  }
  return undefined
}

/** The time at which these waits next look for their signals or children. */
export function nextPollAt(polling: readonly Waiting[]): number {
  return Math.min(...polling.map(({ since }) => since)) + pollMs.min + polling.length * pollMs.perWait
}

/**
 * Called when an overdue wait (the first argument) is about to end. Puts off the other overdue waits, so that the
 * original gaps between the due times are preserved, up to a minute.
 *
 * For example, if sleeps were due at 10 s and 30 s, and the first ends only at 100 s, the second is put off until 120
 * s. Without this, an overdue deadline would win its race against any step that follows the first wait.
 */
export function keepHeadStart(
  { dueAt, happenedAt = dueAt }: Wait,
  waits: readonly Waiting[],
  now: number,
): void {
  for (const wait of waits)
    if (wait.dueAt <= now) wait.laterDueAt ??= now + Math.min(wait.dueAt - happenedAt, maxHeadStartMs)
}

/**
 * True if a cancellation of the job at `cancelledAt` makes this wait reject. False if the call has
 * `mustFinish: true`, if `onAbort` is not `reject`, or if the awaited signal or the end of the children came
 * before the cancellation.
 */
function isStopped(wait: Waiting, cancelledAt: number): boolean {
  const { call, onAbort = 'reject' } = wait
  return !hasEarlierEvent(wait, cancelledAt) && call.mustFinish !== true && onAbort === 'reject'
}

function hasEarlierEvent({ happenedAt = Infinity }: Waiting, cancelledAt: number): boolean {
  return happenedAt <= cancelledAt
}

/**
 * Decides whether a wait continues after the workflow's function has ended.
 *
 * - If the call sets `mustFinish`, that option decides.
 * - Otherwise a step continues if it is waiting for a retry. A step also continues if the function has never awaited
 *   it, since such a step cannot be the loser of a `Promise.race`.
 * - Any other wait is abandoned. It may be the loser of a `Promise.race`, and might never end.
 */
function outlastsFunction({ call, isRetry }: Waiting): boolean {
  return call.mustFinish ?? (call.kind === 'step' && (isRetry === true || !call.promise.isAwaited))
}
