import type { Failure } from '../../policies/failure.ts'
import type { MessageChange } from '../../ports/operations/work-changes.ts'

/** How long a store keeps counts and former dead letters. */
export const historyRetentionMs: number = 30 * 86_400_000

/** The failure of a message that an operator has cancelled. */
export const cancelledByOperator: Failure = { category: 'CANCELLED', code: 'CANCELLED_BY_OPERATOR' }

/** Removing the first message of a key lets the next one start, so a change in several steps has to remove it last. */
export function isNewestFirst({ action }: Pick<MessageChange, 'action'>): boolean {
  return action === 'cancel' || action === 'purge'
}
