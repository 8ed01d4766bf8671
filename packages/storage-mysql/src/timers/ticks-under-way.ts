import { Line, State } from '../schema/tables.ts'
import { binary, inChunks, isAmong, literal, now } from '../sql/literals.ts'
import type { Tables } from '../sql/names.ts'
import { uuid, type Read } from '../sql/rows.ts'

/** Selects the ids for which `TimerStore.isUnderWay` holds. */
export async function findUnderWay(
  read: Read,
  t: Tables,
  rowIds: readonly string[],
): Promise<ReadonlySet<string>> {
  const firstOfKey = (state: number): string =>
    `(SELECT seq FROM ${t.queue} FORCE INDEX (lane) WHERE lane = own.lane AND turn = ${literal(state)} ORDER BY seq LIMIT 1)`
  const hasBegun = (seq: string): string =>
    `EXISTS (SELECT 1 FROM ${t.queue} q FORCE INDEX (PRIMARY) LEFT JOIN ${t.side} s USING (seq)
      WHERE q.seq = ${seq} AND q.contract = own.contract
        AND (q.attempts > 0 OR LOCATE(${literal('"hasSteps":true')}, s.job) > 0 OR q.generation > 0 AND q.due_at > ${now}))`
  const found = new Set<string>()
  for (const some of inChunks(rowIds))
    for (const { id } of await read(`SELECT id FROM (
        SELECT id, seq, contract, COALESCE(${firstOfKey(State.leased)}, ${firstOfKey(State.waiting)}) AS first_seq
        FROM ${t.queue} own FORCE INDEX (id) WHERE ${isAmong('id', some, binary)} AND line <= ${literal(Line.leased)} LIMIT ${literal(some.length)}
      ) own WHERE ${hasBegun('own.seq')} OR ${hasBegun('own.first_seq')}`))
      found.add(uuid(id))
  return found
}
