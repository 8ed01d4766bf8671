import type { OwnTransaction } from '../database/database.ts'
import { State } from '../schema/tables.ts'
import { binary, isAmong, literal } from '../sql/literals.ts'
import type { Tables } from '../sql/names.ts'
import { integer, rowsOf, uuid } from '../sql/rows.ts'
import { decoded, lastFiringOf, type IsQueued, type Timer, type TimerDocument } from './timer-document.ts'

/** Gives the waiting rows of a fired unique timer the body of `next`. If they cannot take it, the timer counts as started. */
export async function passPayload(
  own: OwnTransaction,
  t: Tables,
  doc: TimerDocument,
  { isUnique, message }: Timer,
  isQueued: IsQueued,
): Promise<void> {
  const { rowIds } = lastFiringOf(doc) ?? {}
  if (
    isUnique !== true ||
    doc.timer?.isUnique !== true ||
    message === undefined ||
    rowIds?.every(isQueued) !== true
  )
    return
  const { body, contractVersion } = decoded(message)
  const [read, version] = [rowsOf(own.run), literal(contractVersion)]
  const stale =
    await read(`SELECT seq, id FROM ${t.queue} FORCE INDEX (id) STRAIGHT_JOIN ${t.message} USING (id)
    WHERE ${isAmong('id', rowIds, binary)} AND NOT (version = ${version} AND body <=> ${literal(body)})`)
  if (stale.length === 0) return
  const isStale = isAmong('seq', stale, ({ seq }) => literal(integer(seq)))
  const free = await read(`SELECT seq FROM ${t.queue} FORCE INDEX (PRIMARY)
    WHERE ${isStale} AND state = ${literal(State.waiting)} AND owner IS NULL AND version = ${version} FOR UPDATE SKIP LOCKED`)
  if (free.length < stale.length) doc.timer = undefined
  else {
    own.defer(
      `UPDATE ${t.message} SET body = ${literal(body)} WHERE ${isAmong('id', stale, ({ id }) => binary(uuid(id)))}`,
    )
    own.defer(
      `UPDATE ${t.queue} FORCE INDEX (PRIMARY) SET size = ${literal(body.byteLength)} WHERE ${isStale}`,
    )
  }
}
