import type { MessageSummary, CurrentStep } from '@litebus/core/adapter'
import { overdueMs, type Situation } from './situation.ts'

const waits: Partial<Record<CurrentStep['activity'], string>> = {
  sleep: 'sleeps',
  signal: 'waits for a signal',
  children: 'waits for child jobs',
  retry: 'waits for the next attempt',
  postponed: 'is postponed',
  limit: 'waits for a limit',
}

/** What a workflow waits for, in words, if its last run has ended to wait. An operator can end only a backoff early. */
export function stepWaitOf({ step, state }: MessageSummary): string | undefined {
  return step && (state === 'awaiting' || state === 'retryScheduled') ? waits[step.activity] : undefined
}

/** The reason of a workflow whose wait an instance keeps from ending. It has a remedy once the wait is a minute overdue. */
export function heldWaitOf(
  { id, step }: MessageSummary,
  { instances, now, system = 'postgresql' }: Situation,
): { readonly hold: 'backlog' | 'openSender'; readonly text: string; readonly remedy?: string } | undefined {
  const reported = instances.flatMap(({ heldWaits = [] }) => heldWaits)
  // Only some sleeps are held, so the report has to name the job.
  const isHeldSleep = step?.activity === 'sleep' && reported.some((one) => one.id === id)
  if (step?.activity !== 'signal' && step?.activity !== 'children' && !isHeldSleep) return undefined
  const sender = reported.find((one) => one.id === id && one.hold === 'openSender')
  if (sender !== undefined)
    return {
      hold: 'openSender',
      text: `Its step "${step.name}" cannot end while an open transaction is sending it a signal.`,
      ...(sender.overdueMs > overdueMs && {
        remedy: `If that transaction hangs, find it ${system === 'postgresql' ? 'in pg_stat_activity' : 'with litebus doctor'}, and end it.`,
      }),
    }
  // A backlog holds all timeouts that are due, and not only those in the report.
  const lateMs = now - (step.until?.getTime() ?? Infinity)
  if (lateMs < 0 || !reported.some(({ hold }) => hold === 'backlog')) return undefined
  return {
    hold: 'backlog',
    text: isHeldSleep
      ? `The end of its sleep "${step.name}" is held after a start or an outage, since a message that cancels the job may still be on the broker or in the inbox.`
      : `The timeout of its step "${step.name}" is held after a start or an outage, since the answer may still be on the broker or in the inbox.`,
    ...(lateMs > overdueMs && {
      remedy:
        'The hold ends when the backlog is gone, or has not shrunk for a minute, unless a partition is down. Check the partitions, the connection to the broker, and the backlog of the queues and the inbox.',
    }),
  }
}
