/* Decides which waiting call of a run continues next. */
import { abortCodes } from '@litebus/core/internal'
import { isAborted, type Call, type Wait } from './call.ts'
import { Aborted } from './run-end.ts'

/**
 * How often a live run looks for signals and finished children: every 250 ms, plus 25 ms per waiting call.
 * The run has to poll, because wake-ups are not applied to a leased message.
 */
const pollMs = { min: 250, perWait: 25 }

/**
 * The longest time by which an overdue wait is put off. If several waits are overdue, the earliest ends
 * first, and each later wait is put off by its original distance from the earliest. `run.ts` calls this delay
 * a head start, and has an example.
 */
const maxHeadStartMs = 60_000

/** A wait that has begun, with the functions that continue its call. */
export interface Waiting extends Wait {
  readonly call: Call
  readonly since: number
  /**
   * The new due time of an overdue wait that was put off to keep its distance from an earlier wait. It
   * replaces `dueAt` while a step is running.
   */
  laterDueAt?: number
  readonly resolve: (isDue: boolean) => void
  readonly reject: (error: Aborted) => void
}

/**
 * Returns the waits that a due time, a signal or the end of children can end, in the order in which they end.
 * After the function has ended (`isLingering`), only the waits of aborted calls and of calls that still have
 * to finish are included.
 */
export function pendingWaits(all: Iterable<Waiting>, cancelledAt: number, isLingering: boolean): Waiting[] {
  return [...all]
    .filter((wait) => wait.dueAt < Infinity && !isStopped(wait, cancelledAt))
    .filter((wait) => !isLingering || outlastsFunction(wait) || isAborted(wait.call))
    .sort((a, b) => (a.happenedAt ?? Infinity) - (b.happenedAt ?? Infinity) || a.dueAt - b.dueAt)
}

/**
 * Returns the next wait that an abort ends, with the error if the wait rejects.
 *
 * A cancellation of the job rejects a call only after the aborted attempts and children have ended, and the
 * signals from before the cancellation have been received. Otherwise the function's cleanup could run before
 * the effect that it is meant to undo.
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
 * Gives the wait that ends now its head start: each other overdue wait is put off by its original distance
 * from that wait, but by at most a minute. For example, if sleeps were due at 10 s and 30 s, and the first
 * ends at 100 s, the second is put off until 120 s. Without this, an overdue deadline would win its race
 * against any step that follows the first wait.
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
 * True if a wait continues after the function has ended. If the call has the option `mustFinish`, that option
 * is the result. Otherwise the result is true only for the wait of a step, if that wait is a backoff or
 * nobody has awaited the step. It is false for any other wait, which may have lost a race and might never
 * end.
 */
function outlastsFunction({ call, isRetry }: Waiting): boolean {
  return call.mustFinish ?? (call.kind === 'step' && (isRetry === true || !call.promise.isAwaited))
}
