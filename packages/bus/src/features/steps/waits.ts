/* The calls of a run that wait, and which of them continues next. */
import { abortCodes } from '@litebus/core/internal'
import { isAborted, type Call, type Wait } from './call.ts'
import { Aborted } from './run-end.ts'

/** A wake-up does not reach a message that has a lease, so a run that continues looks for signals and children itself. */
const pollMs = { min: 250, perWait: 25 }

/** The longest head start that a branch keeps over another, if both have become due during an outage. */
const maxHeadStartMs = 60_000

/** A wait that has begun. */
export interface Waiting extends Wait {
  readonly call: Call
  readonly since: number
  /** Replaces `dueAt` while a step runs. */
  laterDueAt?: number
  readonly resolve: (isDue: boolean) => void
  readonly reject: (error: Aborted) => void
}

/** The waits that a time or an event can end, the next one first. While branches linger, only those that outlast the function. */
export function pendingWaits(all: Iterable<Waiting>, cancelledAt: number, isLingering: boolean): Waiting[] {
  return [...all]
    .filter((wait) => wait.dueAt < Infinity && !isStopped(wait, cancelledAt))
    .filter((wait) => !isLingering || outlastsFunction(wait) || isAborted(wait.call))
    .sort((a, b) => (a.happenedAt ?? Infinity) - (b.happenedAt ?? Infinity) || a.dueAt - b.dueAt)
}

/**
 * The next wait that an abort ends, with the error if it rejects. A cancellation rejects a call only when the attempts and children
 * that it has aborted have ended, and earlier signals are received. Otherwise a cleanup could overtake the effect that it undoes.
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

/** When the waits that poll do so next. */
export function nextPollAt(polling: readonly Waiting[]): number {
  return Math.min(...polling.map(({ since }) => since)) + pollMs.min + polling.length * pollMs.perWait
}

/** Overdue waits continue at their original intervals. Otherwise a deadline would win its race against any step that the first one starts. */
export function keepHeadStart(
  { dueAt, happenedAt = dueAt }: Wait,
  waits: readonly Waiting[],
  now: number,
): void {
  for (const wait of waits)
    if (wait.dueAt <= now) wait.laterDueAt ??= now + Math.min(wait.dueAt - happenedAt, maxHeadStartMs)
}

/** Whether a cancellation has stopped a wait, so that it can only reject. An event from before the cancellation still counts. */
function isStopped(wait: Waiting, cancelledAt: number): boolean {
  const { call, onAbort = 'reject' } = wait
  return !hasEarlierEvent(wait, cancelledAt) && call.mustFinish !== true && onAbort === 'reject'
}

function hasEarlierEvent({ happenedAt = Infinity }: Waiting, cancelledAt: number): boolean {
  return happenedAt <= cancelledAt
}

/** Without a choice, only the work of a step does. Any other wait may have lost a race, and may never end. */
function outlastsFunction({ call, isRetry }: Waiting): boolean {
  return call.mustFinish ?? (call.kind === 'step' && (isRetry === true || !call.promise.isAwaited))
}
