import { isLiteBusError, type LiteBusError } from '../../api/errors/litebus-error.ts'
import { uuidV7 } from '../../util/ids/uuid.ts'
import type { NewMessage } from '../../api/messages/new-message.ts'
import type { Failure } from '../../policies/failure.ts'
import type { FireOptions } from '../../ports/features/timer-store.ts'

/** The inbox, within the transaction that fires timers. */
interface FiringInbox extends Pick<FireOptions, 'onDeadLetter'> {
  /** The rows of a message, one for each handler group. */
  readonly rowsOf: (message: NewMessage) => readonly NewMessage[]
  /** By the id of a tick, the rows that `mergeTick` has left of it. */
  readonly tickRows: ReadonlyMap<string, readonly NewMessage[]>
  /** Appends rows. After a conflict, the transaction has to be usable. */
  readonly append: (rows: readonly NewMessage[]) => Promise<unknown>
  /** Turns rows that were just appended into dead letters. */
  readonly park: (ids: readonly string[], failure: Failure & { readonly text: string }) => unknown
}

const text =
  'expected a timer with an id and an idempotency key of its own, found those of another message; a redrive runs it under a new id'

/** Appends the messages of due timers in order. One that conflicts with another message becomes a dead letter. */
export async function appendTimers(messages: readonly NewMessage[], inbox: FiringInbox): Promise<void> {
  const [first] = messages
  if (first === undefined) return
  try {
    await inbox.append(messages.flatMap((message) => rowsToAppend(message, inbox)))
  } catch (error) {
    if (!isConflict(error)) throw error
    if (messages.length > 1) {
      for (const message of messages) await appendTimers([message], inbox)
      return
    }
    const letter = { ...first, id: uuidV7() }
    delete letter.idempotency
    const rows = inbox.rowsOf(letter)
    await inbox.append(rows)
    await inbox.park(
      rows.map(({ id }) => id),
      { category: 'CONFIGURATION', code: error.code, text },
    )
    inbox.onDeadLetter?.(letter, error)
  }
}

/** The rows are made anew, since the message of a tick gets its `timerId` after the merge. */
function rowsToAppend(message: NewMessage, { rowsOf, tickRows }: FiringInbox): readonly NewMessage[] {
  const kept = tickRows.get(message.id)
  return rowsOf(message).filter(({ id }) => kept?.some((row) => row.id === id) ?? true)
}

function isConflict(error: unknown): error is LiteBusError {
  return isLiteBusError(error, 'IDEMPOTENCY_CONFLICT') || isLiteBusError(error, 'DUPLICATE_IN_FLIGHT')
}
