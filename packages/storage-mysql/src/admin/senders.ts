/* A handler that runs again repeats its sends and timer calls. So their records are kept for as long as it can run again. */
import { isUuid, timerLimits } from '@litebus/core/internal'
import { readerOf, type Context } from '../database/context.ts'
import { readRows } from '../database/job-rows.ts'
import { endingIn, type QueueRow } from '../database/queue-row.ts'
import { State } from '../schema/tables.ts'
import { binary, deleteFrom, inChunks, isAmong, literal, micros, now } from '../sql/literals.ts'
import type { Tables } from '../sql/names.ts'
import { integer, nameOrNull, parsed, rowsOf, type Read, type Row } from '../sql/rows.ts'

/** When a message has ended, in microseconds: infinity if it is unfinished or a dead letter, and 0 if it is unknown. */
export type EndOf = (id: string | undefined) => number

/** Reads when some messages of the inbox have ended. A message that has moved to another row ends with that row. */
export async function readEnds(
  read: Read,
  inbox: Tables,
  ids: readonly (string | undefined)[],
): Promise<EndOf> {
  const rows = new Map<string, QueueRow>()
  for (let next = ids; next.length > 0;) {
    const wanted = next.flatMap((id = '') => (isUuid(id) && !rows.has(id) ? id : []))
    const found = await readRows(read, inbox, wanted)
    for (const row of found) rows.set(row.id, row)
    next = found.map((row) => endingIn(row).movedTo)
  }
  return (first) => {
    let end = 0
    const chain = new Set([first])
    for (const id of chain) {
      const row = rows.get(id ?? '')
      if (row === undefined) break
      end = Math.max(end, row.state === State.done ? (row.endedAt ?? row.place) : Infinity)
      chain.add(endingIn(row).movedTo)
    }
    return end
  }
}

/**
 * Deletes up to `limit` expired cells that nobody has locked. The record of a timer call gets a later expiry instead, if
 * its sender has not ended long enough ago. Returns the number of cells of both kinds.
 */
export async function expireCells(context: Context, limit: number): Promise<number> {
  const { t, inbox, maintenance } = context
  const doing = 'delete old rows'
  const isOld = `expires_at <= ${now}`
  const nameIn = ({ name }: Row): string => binary(nameOrNull(name))
  const senderOf = ({ doc }: Row): string | undefined =>
    (Object(parsed(doc)) as { readonly senderId?: string }).senderId
  const read = readerOf(context, doing, maintenance)
  let count = 0
  for (const some of inChunks(
    await read(`SELECT name FROM ${t.cell} WHERE ${isOld} LIMIT ${literal(limit)}`),
  ))
    count += await maintenance.transaction(doing, async ({ run, defer }) => {
      const { rows } = await run(`SELECT name, doc, ${now} AS now FROM ${t.cell} FORCE INDEX (PRIMARY)
        WHERE ${isAmong('name', some, nameIn)} AND ${isOld} FOR UPDATE SKIP LOCKED`)
      const endOf = await readEnds(rowsOf(run), inbox, rows.map(senderOf))
      const byExpiry = Map.groupBy(rows, (row) => {
        const time = integer(row.now)
        const expiry = Math.min(time, endOf(senderOf(row))) + micros(timerLimits.callMs)
        return expiry > time ? expiry : undefined
      })
      for (const [expiry, cells] of byExpiry)
        defer(
          expiry === undefined
            ? deleteFrom(t.cell, 'name', cells.map(nameIn))
            : `UPDATE ${t.cell} FORCE INDEX (PRIMARY) SET expires_at = ${literal(expiry)} WHERE ${isAmong('name', cells, nameIn)}`,
        )
      return rows.length
    })
  return count
}
