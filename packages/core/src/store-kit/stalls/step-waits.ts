import type { MessageSummary } from '../../ports/message-summary.ts'
import type { CurrentStep } from '../../ports/step-store.ts'

const waits: Partial<Record<CurrentStep['activity'], string>> = {
  sleep: 'sleeps',
  signal: 'waits for a signal',
  children: 'waits for child jobs',
  retry: 'waits for the next attempt',
}

/** What a workflow waits for, in words, if its last run has ended to wait. An operator can end only a backoff early. */
export function stepWaitOf({ step, state }: MessageSummary): string | undefined {
  return step && (state === 'awaiting' || state === 'retryScheduled') ? waits[step.activity] : undefined
}

/** What to do about a dead letter. */
export function describeDeadLetter({ step }: MessageSummary): string {
  if (step?.activity === 'failedFinally')
    return `Its step "${step.name}" has failed, and a later step may have compensated that, so a redrive would not repeat it. If the work is still wanted, rerun it from a step; to keep the later steps, repeat that one alone (--alone).`
  return `It is a dead letter${step?.activity === 'failed' ? `, since its step "${step.name}" has failed` : ''}. Fix the cause, then redrive it.`
}
