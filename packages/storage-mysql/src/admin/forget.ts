/* Deletes rows, for a purge and for retention. */
import { keyNameOf } from '../append/slots.ts'
import type { Database } from '../database/database.ts'
import { isDeadLetter, type Metadata, type QueueRow } from '../database/queue-row.ts'
import type { Unit } from '../database/unit.ts'
import { Line, State } from '../schema/tables.ts'
import { binary, deleteFrom, inChunks, isAmong, literal } from '../sql/literals.ts'
import { nameOrNull, parsed, uuid, type Row } from '../sql/rows.ts'
import { forgetErrorTexts, keepFailure } from './past-failures.ts'

/** A locked queue row with its locked row of the table `message`. */
export interface LockedMessage {
  readonly row: QueueRow
  readonly metadata: Metadata
  readonly columns: Row
}

/** Locks the messages of rows. It leaves out those that an open transaction has found as duplicates, and so has locked. */
export async function lockMessages(
  unit: Unit,
  rows: readonly QueueRow[],
  columns = 'metadata',
): Promise<LockedMessage[]> {
  if (rows.length === 0) return []
  const found = await unit.read(`SELECT id, ${columns} FROM ${unit.t.message} FORCE INDEX (PRIMARY)
    WHERE ${isAmong('id', rows, ({ id }) => binary(id))} FOR UPDATE SKIP LOCKED`)
  const byId = new Map(found.map((one) => [uuid(one.id), one]))
  return rows.flatMap((row) => {
    const one = byId.get(row.id)
    return one === undefined ? [] : { row, metadata: parsed(one.metadata) as Metadata, columns: one }
  })
}

/** Deletes what other tables have of the content of rows that lose their payloads. */
export function dropContent(unit: Unit, rows: readonly QueueRow[]): void {
  if (rows.length === 0) return
  unit.context.rules?.stripped(unit, rows)
  forgetErrorTexts(unit, rows)
}

/** Deletes locked rows with their ids and keys, and lets their ordering keys continue. Returns the deleted rows. */
export async function forget(unit: Unit, given: readonly QueueRow[]): Promise<readonly QueueRow[]> {
  const { t, own } = unit
  const messages = await lockMessages(unit, given)
  if (messages.length === 0) return []
  const rows = messages.map(({ row }) => row)
  const keys = messages.flatMap(({ metadata }) => keyNameOf(metadata.tenantId, metadata.idempotencyKey) ?? [])
  if (keys.length > 0) {
    const isOwnKey = isAmong('name', keys, binary)
    await unit.read(`SELECT 1 FROM ${t.key} FORCE INDEX (PRIMARY) WHERE ${isOwnKey} FOR UPDATE NOWAIT`)
    own.defer(deleteFrom(t.key, isOwnKey))
  }
  const lanes = await unit.lockLanes(
    rows.flatMap(({ lane, line }) => (lane !== null && line < Line.done ? lane : [])),
    'NOWAIT',
  )
  // A purge ends a row as far as its parent, its children and its saga are concerned.
  for (const row of rows.filter(({ line }) => line < Line.done)) {
    if (isDeadLetter(row)) keepFailure(unit, row)
    row.isPurged = row.state !== State.done
    if (row.line !== Line.handover || row.isPurged) unit.leave(row, State.done)
  }
  await unit.applyRules()
  dropContent(
    unit,
    rows.filter(({ line }) => line !== Line.stripped),
  )
  own.defer(
    deleteFrom(
      t.message,
      isAmong('id', rows, ({ id }) => binary(id)),
    ),
  )
  unit.remove(rows)
  await unit.wakeHeads(lanes)
  return rows
}

/** Deletes up to `limit` rows that nobody has locked from a table whose primary key is `name`. Returns their number. */
export async function deleteNamed(
  database: Database,
  table: string,
  isOld: string,
  limit: number,
): Promise<number> {
  const doing = 'delete old rows'
  const among = (rows: readonly Row[]): string =>
    isAmong('name', rows, ({ name }) => binary(nameOrNull(name)))
  let count = 0
  for (const some of inChunks(
    await database.read(doing, `SELECT name FROM ${table} WHERE ${isOld} LIMIT ${literal(limit)}`),
  ))
    count += await database.transaction(doing, async ({ run }) => {
      const { rows } = await run(
        `SELECT name FROM ${table} FORCE INDEX (PRIMARY) WHERE ${among(some)} AND ${isOld} FOR UPDATE SKIP LOCKED`,
      )
      return (await run(deleteFrom(table, among(rows)))).affected
    })
  return count
}
