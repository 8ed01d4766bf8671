import type { MessageState } from '../../api/messages/message-state.ts'
import type { MessageOutcome, MessageSummary } from '../../ports/operations/message-summary.ts'
import { cancelledByOperator } from './work-rules.ts'

/** The states that a message with each outcome can have. */
export const statesOfOutcomes: Readonly<Record<MessageOutcome, readonly MessageState[]>> = {
  succeeded: ['succeeded'],
  failed: ['parked'],
  cancelled: ['succeeded', 'parked'],
  succeededAfterCancel: ['succeeded'],
  failedAfterCancel: ['parked'],
}

/** What a store knows about the cancellation of a row. */
interface CancellationFacts {
  /** Whether a cancellation has ended it for good. */
  readonly isCancelled: boolean
  /** Whether its workflow was given a cancellation to clean up after. */
  readonly hasCancellation: boolean
}

/** How a message has ended. Undefined while it is unfinished. */
export function outcomeOf(
  { state, failures }: Pick<MessageSummary, 'state' | 'failures'>,
  { isCancelled, hasCancellation }: CancellationFacts,
): MessageOutcome | undefined {
  if (state === 'succeeded') {
    if (isCancelled) return 'cancelled'
    return hasCancellation ? 'succeededAfterCancel' : 'succeeded'
  }
  if (state !== 'parked') return undefined
  if (failures.at(-1)?.code === cancelledByOperator.code) return 'cancelled'
  return hasCancellation ? 'failedAfterCancel' : 'failed'
}
