/* Decides which waiting call of a run continues next. */
import { abortCodes } from '@litebus/core/internal'
import { isAborted, type Call, type Wait } from './call.ts'
import { Aborted } from './run-end.ts'

/**
 * How often a run polls for signals and finished children, for example when one branch waits while another still runs
 * a step. The interval is 250 ms, plus 25 ms per waiting call. The run has to poll because it holds the message's
 * lease, and the store cannot wake a leased message.
 */
const pollMs = { min: 250, perWait: 25 }

/**
 * The longest extra time that a step gets before an overdue wait, such as a deadline, ends.
 *
 * Suppose that a workflow sleeps until 10 s and then runs a step, while a parallel sleep until 30 s serves as the
 * deadline for that step. After an outage, both sleeps are overdue. If both ended at once, the step would miss its
 * deadline immediately. So the deadline is put off by the 20 s that the step should have had. Those 20 s are the
 * step's head start.
 */
const maxHeadStartMs = 60_000

/** A wait that has begun, with the functions that continue its call. */
export interface Waiting extends Wait {
  readonly call: Call
  readonly since: number
  /**
   * A later due time for an overdue wait, which gives a running step time to finish first. It replaces `dueAt` only
   * while a step is running.
   *
   * Suppose that a workflow races two branches: a 30 s sleep (the deadline), and a 10 s sleep followed by a step. The
   * step normally has 20 s. After an outage, both sleeps are overdue, so the deadline's `laterDueAt` is set to 20 s
   * after the short sleep really ends.
   */
  laterDueAt?: number
  readonly resolve: (isDue: boolean) => void
  readonly reject: (error: Aborted) => void
}

/**
 * Returns the waits that have a due time, sorted by which ends first. Leaves out waits that the cancellation of the
 * job is going to reject.
 *
 * If the workflow's function has already ended (`isLingering`), only two kinds of waits are kept:
 * - Waits that outlive the function (see `outlastsFunction`).
 * - Waits of an aborted call that still has to finish something, such as waiting for its cancelled children to stop.
 */
export function pendingWaits(all: Iterable<Waiting>, cancelledAt: number, isLingering: boolean): Waiting[] {
  return [...all]
    .filter((wait) => wait.dueAt < Infinity && !isStopped(wait, cancelledAt))
    .filter((wait) => !isLingering || outlastsFunction(wait) || isAborted(wait.call))
    .sort((a, b) => (a.happenedAt ?? Infinity) - (b.happenedAt ?? Infinity) || a.dueAt - b.dueAt)
}

/**
 * Picks the next waiting call that has to be resumed because it was aborted.
 *
 * A wait with `onAbort: 'poll'` is picked first. It is returned without an `error`, and its call then checks the
 * store again. A wait with `onAbort: 'reject'`, the default, is returned with the `error` with which to reject it.
 * How soon such a wait is returned depends on the cause of the abort:
 * - If the call's own `AbortSignal` has aborted, the wait is returned at once.
 * - If the job was cancelled, two things must happen first. All aborted steps and child jobs must have ended, and the
 *   workflow must have received every workflow signal that was sent before the cancellation. Otherwise the function's
 *   cleanup could run before the effect that it is meant to undo.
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

/** Returns the waits that have `stay`, if one of the others polls or is due by the end of their stay. */
export function contestedStays(all: Iterable<Waiting>): Waiting[] {
  const { staying = [], others = [] } = Object.groupBy(all, ({ stay }) => (stay ? 'staying' : 'others'))
  const endsAt = Math.max(...staying.map(({ dueAt }) => dueAt))
  return others.some(({ polls, dueAt }) => polls === true || dueAt <= endsAt) ? staying : []
}

/** The time at which these waits next look for their signals or children. */
export function nextPollAt(polling: readonly Waiting[]): number {
  return Math.min(...polling.map(({ since }) => since)) + pollMs.min + polling.length * pollMs.perWait
}

/**
 * Called when an overdue wait (the first argument) is about to end. Puts off the other overdue waits, so that the
 * original gaps between the due times are preserved, up to a minute.
 *
 * For example, a workflow races two branches: a 30 s sleep (the deadline), and a 10 s sleep followed by a step. If the
 * workflow resumes only at 100 s, the deadline is put off until 120 s, so that the step still gets its 20 s.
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
