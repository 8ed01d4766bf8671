import type { MessageSummary } from '../../ports/message-summary.ts'
import type { CurrentStep } from '../../ports/step-store.ts'

const waits: Partial<Record<CurrentStep['activity'], string>> = {
  sleep: 'sleeps',
  signal: 'waits for a signal',
  children: 'waits for child jobs',
  retry: 'waits for the next attempt',
}

/** What a workflow waits for, in words, if its last run has ended to wait. Making it due does not end such a wait. */
export function stepWaitOf({ step, state }: MessageSummary): string | undefined {
  return step && (state === 'awaiting' || state === 'retryScheduled') ? waits[step.activity] : undefined
}
