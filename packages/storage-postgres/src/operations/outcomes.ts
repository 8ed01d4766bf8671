import type { MessageSummary } from '@litebus/core/adapter'
import { hasSqlState, outcomeOf } from '@litebus/core/internal'
import { anyUuid, hasCancellation, joinsOf } from '../admin/selection-sql.ts'
import type { AxisNames } from '../sql/names.ts'
import type { Run } from '../sql/statement.ts'

/**
 * Reads how some messages have ended, and returns a function that adds the `outcome` to each of them.
 *
 * This is a statement of its own, because a role may be allowed to list messages but not to read steps. Such a role gets
 * `succeeded` and `failed` also for the workflows that had been cancelled before.
 */
export async function readOutcomes(
  read: Run,
  axis: AxisNames,
  messages: readonly MessageSummary[],
): Promise<(message: MessageSummary) => MessageSummary> {
  const ids = messages.filter(({ endedAt }) => endedAt !== undefined).map(({ id }) => id)
  const readFacts = (cancellation: string): ReturnType<Run> =>
    read(
      `select m.id::text, d.is_cancelled::text, (${cancellation})::text from ${joinsOf(axis)} where m.id = ${anyUuid('$1::uuid[]')}`,
      [ids],
    )
  const rows =
    ids.length === 0
      ? []
      : await readFacts(hasCancellation(axis)).catch((error: unknown) => {
          if (!hasSqlState(error, ['42501'])) throw error
          return readFacts('false')
        })
  const facts = new Map(
    rows.map(([id, isCancelled, cancellation]) => [
      id,
      { isCancelled: isCancelled === 'true', hasCancellation: cancellation === 'true' },
    ]),
  )
  return (message) => {
    const known = facts.get(message.id)
    const outcome = known && outcomeOf(message, known)
    return outcome === undefined ? message : { ...message, outcome }
  }
}
