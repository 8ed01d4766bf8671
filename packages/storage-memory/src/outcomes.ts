import type { MessageOutcome, MessageSummary } from '@litebus/core/adapter'
import { outcomeOf } from '@litebus/core/internal'
import { stateOf, type Row } from './row.ts'

/** How a row has ended. Undefined while it is unfinished. */
export function outcomeOfRow(row: Row, now: number): MessageOutcome | undefined {
  return outcomeOf(
    { state: stateOf(row, now), failures: row.failures },
    { isCancelled: row.isCancelled === true, hasCancellation: row.workflow?.cancelledAt !== undefined },
  )
}

/** The summary of a row with its `outcome`, if it has ended. */
export function withOutcome(message: MessageSummary, row: Row, now: number): MessageSummary {
  const outcome = outcomeOfRow(row, now)
  return outcome === undefined ? message : { ...message, outcome }
}
