/* The statements that insert a message. */
import type { NewMessage } from '@litebus/core/adapter'
import { defaultGroup } from '@litebus/core/internal'
import type { Metadata } from '../database/queue-row.ts'
import { Line, State } from '../schema/tables.ts'
import { binary, jsonLiteral, literal, micros, nameOf, now } from '../sql/literals.ts'
import type { Tables } from '../sql/names.ts'
import { integer, text, type Run } from '../sql/rows.ts'
import { turnOf } from '../sql/tenant-column.ts'
import { laneOf } from './slots.ts'

/** A message whose queue row has been inserted. */
export interface QueuedRow {
  readonly seq: number
  readonly message: NewMessage
  readonly writtenAt: number
}

/** What a write reads of its session before the first insert. */
export interface SessionState {
  readonly now: number
  /** The insert of a queue row replaces this value of `LAST_INSERT_ID()`. The application may still need it. */
  readonly lastInsertId: string
}

export async function readSession(run: Run): Promise<SessionState> {
  const [row] = (await run(`SELECT ${now} AS now, LAST_INSERT_ID() AS id LIMIT 1`)).rows
  // The id has 64 bits, so it stays a text of digits.
  return { now: integer(row?.now), lastInsertId: String(BigInt(text(row?.id))) }
}

/** An expression that sets `LAST_INSERT_ID()` back to the application's value. */
export function restoring({ lastInsertId }: SessionState): string {
  return `LAST_INSERT_ID(${lastInsertId})`
}

/** The values of a row of the table `message`. `token` is an expression. */
export function messageValues(
  message: NewMessage,
  metadata: Metadata,
  token: string,
  writtenAt: number,
): string {
  const { id, body, orderingKey, correlationId, causationId, sourceId } = message
  // Operators find a message by these names.
  const terms = [orderingKey, correlationId, causationId, sourceId].map((term) =>
    binary(term === undefined ? undefined : nameOf(term)),
  )
  const content = `${jsonLiteral(metadata)}, ${literal(body)}, NULL`
  return `(${binary(id)}, ${token}, ${literal(writtenAt)}, NULL, ${content}, ${terms.join()})`
}

/** The values for {@link insertIntoQueue}. */
export function queueValues(message: NewMessage, writtenAt: number): string {
  const { visibility = { afterMs: 0 }, priority = 'normal', group = defaultGroup } = message
  const dueAt = 'at' in visibility ? micros(visibility.at.getTime()) : writtenAt + micros(visibility.afterMs)
  const values = [
    ...[group, message.contractName, message.contractVersion, turnOf(message), message.body.byteLength],
    ...[Line[priority], State.waiting, Line[priority], Math.max(writtenAt, dueAt), dueAt],
  ]
  return `(${binary(message.id)}, ${binary(laneOf(message))}, ${values.map((value) => literal(value)).join()})`
}

export function insertIntoQueue({ queue }: Tables, rows: readonly string[]): string {
  return `INSERT INTO ${queue} (id, lane, grp, contract, version, tenant, size, priority, state, line, place, due_at)
    VALUES ${rows.join()}`
}
