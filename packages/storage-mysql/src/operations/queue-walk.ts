/*
 * Finds unfinished rows for which there is no index, and examines a bounded number of rows in each call.
 *
 * A short queue is read whole. In a long one, the walk begins with the fronts of the lines, which have the running messages, the next
 * retries and the rows that hold up others. It then reads the rest of each line in windows. The first text of a position names its part,
 * and the second is a sequence. In the rest, the place, the line and the group of that row follow.
 */
import type { Listed, ListPosition, ListRange, PartialList } from '@litebus/core/adapter'
import { exactlyCounted } from '@litebus/core/internal'
import { operatorsReader } from '../admin/seen-messages.ts'
import { firstRows, rangesOfLines } from '../admin/weighted-queue.ts'
import type { Context } from '../database/context.ts'
import { Line } from '../schema/tables.ts'
import { allOf, literal, now, unionOf } from '../sql/literals.ts'
import { integer, uuid, type Row } from '../sql/rows.ts'

/** The parts of a walk. */
export const Part = { whole: '0', fronts: '1', rest: '2' } as const

/** The rows at the front of a line, and at the front of its delayed part. */
const frontSize = 2500
/** The rows in one window of the rest. */
const windowSize = 20_000

/** What a walk looks for. */
interface Wanted {
  /** A condition on a queue row `q` and its side row. */
  readonly condition: string
  /** Adjacent lines. */
  readonly lines: readonly number[]
  readonly group?: string | undefined
}

interface Found {
  readonly seq: number
  readonly id: string
}

const scopeOf = ({ lines, group }: Omit<Wanted, 'condition'>): string =>
  allOf([
    `line BETWEEN ${literal(Math.min(...lines))} AND ${literal(Math.max(...lines))}`,
    group === undefined ? undefined : `grp = ${literal(group)}`,
  ])

/** The part that a range reads. */
export async function partOf(
  context: Context,
  wanted: Omit<Wanted, 'condition'>,
  { after }: ListRange,
): Promise<string> {
  if (after !== undefined) return after[0]
  const beyond = await operatorsReader(context)(
    `SELECT place, seq FROM ${context.t.queue} FORCE INDEX (line) WHERE ${scopeOf(wanted)}
      ORDER BY line, grp, place, seq LIMIT 1 OFFSET ${literal(exactlyCounted)}`,
  )
  return beyond.length === 0 ? Part.whole : Part.fronts
}

/** Reads the next rows of a walk. */
export async function walkQueue(
  context: Context,
  part: string,
  wanted: Wanted,
  { limit, after }: ListRange,
): Promise<PartialList<Found>> {
  const { t } = context
  const { condition, lines, group } = wanted
  const read = operatorsReader(context)
  const [, seq, place, line, lastGroup] = after ?? []
  const numberOf = (text = ''): string => literal(/^-?\d{1,16}$/u.test(text) ? Number(text) : 0)
  const rowsOf = (seqs: string): string =>
    `(${seqs}) w STRAIGHT_JOIN ${t.queue} q FORCE INDEX (PRIMARY) USING (seq) LEFT JOIN ${t.side} s USING (seq)`
  const listed = (row: Row, ...more: string[]): Listed<Found> => ({
    item: { seq: integer(row.seq), id: uuid(row.id) },
    position: [part, String(integer(row.seq)), ...more],
  })
  const pageOf = async (seqs: string): Promise<Listed<Found>[]> =>
    (
      await read(`SELECT seq, id FROM ${rowsOf(seqs)} WHERE seq > ${numberOf(seq)} AND ${condition}
        ORDER BY seq LIMIT ${literal(limit)}`)
    ).map((row) => listed(row))
  if (part === Part.whole)
    return { items: await pageOf(`SELECT seq FROM ${t.queue} FORCE INDEX (line) WHERE ${scopeOf(wanted)}`) }

  const ranges = (await rangesOfLines(read, t, Line.leased)).filter(
    (one) => lines.includes(one.line) && one.group === (group ?? one.group),
  )
  if (ranges.length === 0) return { items: [] }
  const fronts = unionOf(
    ranges.flatMap(({ where }) =>
      ['<=', '>'].map(
        (is) => `SELECT seq FROM ${firstRows(t, `${where} AND place ${is} ${now}`, frontSize)}`,
      ),
    ),
  )
  if (part === Part.fronts) {
    const items = await pageOf(fronts)
    return { items, stoppedAt: items.length < limit ? [Part.rest] : undefined }
  }

  const atFront = new Set(
    (await read(`SELECT seq FROM ${rowsOf(fronts)} WHERE ${condition}`)).map((row) => integer(row.seq)),
  )
  const items: Listed<Found>[] = []
  let left = windowSize
  for (const range of ranges) {
    const isResumed = range.line === Number(line) && range.group === lastGroup
    if (range.line < Number(line) || (range.line === Number(line) && range.group < String(lastGroup)))
      continue
    const rest = `place > ${numberOf(place)} OR place = ${numberOf(place)} AND seq > ${numberOf(seq)}`
    const window = firstRows(t, isResumed ? `${range.where} AND (${rest})` : range.where, left)
    const rows = await read(
      `SELECT seq, id, place, ${condition} AS is_wanted FROM ${rowsOf(`SELECT seq FROM ${window}`)} ORDER BY place, seq`,
    )
    let stoppedAt: ListPosition | undefined
    for (const row of rows) {
      const found = listed(row, String(integer(row.place)), String(range.line), range.group)
      if (integer(row.is_wanted) === 1 && !atFront.has(found.item.seq) && items.push(found) === limit)
        return { items }
      stoppedAt = found.position
    }
    if ((left -= rows.length) === 0) return { items, stoppedAt }
  }
  return { items }
}
