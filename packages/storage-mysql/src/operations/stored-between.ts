/*
 * No index has the time at which messages were stored. But sequences grow with that time, so a binary search finds the
 * sequences of a period. A sender reads the clock before its row gets a sequence, and may have to wait for locks in between,
 * so the search leaves a margin.
 */
import { operatorsReader } from '../admin/seen-messages.ts'
import type { Context } from '../database/context.ts'
import { literal, micros } from '../sql/literals.ts'
import { integer } from '../sql/rows.ts'

/** Twelve times the default of `innodb_lock_wait_timeout`. */
const margin = micros(600_000)

/** The search ends when it has narrowed a bound to this many sequences. */
const precision = 100

/** Sequences between which all messages are that were stored in a period. Neither belongs to the period itself. */
export async function sequencesAround(
  context: Context,
  { from, before }: { readonly from: Date | undefined; readonly before: Date | undefined },
): Promise<{ readonly above: number | undefined; readonly below: number | undefined }> {
  const { queue, message } = context.t
  const read = operatorsReader(context)
  /** The last sequence that it has found to be stored before a time, and the first that it has found not to be. */
  async function search(time: number): Promise<{ earlier?: number; later?: number }> {
    const [all] = await read(`SELECT MIN(seq) AS low, MAX(seq) AS high FROM ${queue}`)
    const found: { earlier?: number; later?: number } = {}
    for (let [low, high] = [integer(all?.low), integer(all?.high)]; high - low > precision;) {
      const middle = Math.floor((low + high) / 2)
      const [row] =
        await read(`SELECT seq, created_at FROM ${queue} FORCE INDEX (PRIMARY) STRAIGHT_JOIN ${message} USING (id)
        WHERE seq >= ${literal(middle)} ORDER BY seq LIMIT 1`)
      if (row === undefined) break
      if (integer(row.created_at) < time) low = found.earlier = integer(row.seq)
      else [high, found.later] = [middle, integer(row.seq)]
    }
    return found
  }
  return {
    above: from && (await search(micros(from.getTime()) - margin)).earlier,
    below: before && (await search(micros(before.getTime()) + margin)).later,
  }
}
