import type { Failure } from '../../policies/failure.ts'
import type { ActionRecord, MessageChange, WorkFilter } from '../../ports/work-store.ts'

/** How long a store keeps counts and former dead letters. */
export const historyRetentionMs: number = 30 * 86_400_000

/** The failure of a message that an operator has cancelled. */
export const cancelledByOperator: Failure = { category: 'CANCELLED', code: 'CANCELLED_BY_OPERATOR' }

/** The filter of a change. Only dead letters can be skipped or retried, so these actions need no state. */
export function filterOfChange({ action, filter }: MessageChange): WorkFilter {
  return action === 'skip' || action === 'retry' ? { ...filter, state: filter.state ?? 'parked' } : filter
}

/** Removing the first message of a key lets the next one start, so a change in several steps has to remove it last. */
export function isNewestFirst({ action }: MessageChange): boolean {
  return action === 'cancel' || action === 'purge'
}

/** The action that the audit records for a change. Like a rerun, a retry counts as `runNow`. */
export function auditedAction({ action }: MessageChange): ActionRecord['action'] {
  return action === 'retry' ? 'runNow' : action
}

/** The messages that the audit of a change lists. */
export function auditedIds({ descendants }: MessageChange, changed: readonly string[]): string[] {
  return [...new Set(changed.flatMap((id) => [id, ...(descendants?.get(id) ?? [])]))]
}
