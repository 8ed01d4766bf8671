/*
 * Lets a statement count the unfinished rows of a queue in bounded time, however long the queue is.
 *
 * The statement reads `from` in place of the queue, and adds up the column `weight` in place of counting rows. A section is
 * the due or the delayed part of one line of one group. A section with at most 10,000 rows is read whole, and each of its rows
 * has the weight 1. So running messages, retries and small groups stay exact beside a large backlog.
 *
 * Of a larger section, the first 10,000 rows have the weight 1. The rest is estimated from a sample: the sequences of the
 * table are divided into strata, and the first 40 sequences of each are read. In a stratum of 400 sequences, each of them has
 * the weight 10. The strata get narrower towards the newest rows, where a backlog is.
 */
import { exactlyCounted } from '@litebus/core/internal'
import { Line } from '../schema/tables.ts'
import { literal, now, unionOf } from '../sql/literals.ts'
import type { Tables } from '../sql/names.ts'
import { integer, text, type Read } from '../sql/rows.ts'

const strata = 400
const sampledPerStratum = 40

/** The rows of one line and group, which are one range of the index `line`. */
interface LineRange {
  readonly line: number
  readonly group: string
  readonly where: string
}

/** The rows to count. */
export interface WeightedQueue {
  /** The queue as `q`, the side rows as `s`, and the column `weight`. The statement has to name its lines. */
  readonly from: string
  /** The groups whose counts are estimates. */
  readonly estimated: ReadonlySet<string>
}

/** Every row, with the weight 1. */
export function wholeQueue({ queue, side }: Tables): WeightedQueue {
  return {
    from: `(SELECT 1 AS weight) w STRAIGHT_JOIN ${queue} q FORCE INDEX (line) LEFT JOIN ${side} s USING (seq)`,
    estimated: new Set(),
  }
}

/** Rows that stand for all rows in the lines up to `lastLine`. */
export async function weightedQueue(
  read: Read,
  t: Tables,
  lastLine: number = Line.leased,
): Promise<WeightedQueue> {
  const lastCounted = async (where: string, order = 'line, grp, place, seq') =>
    (
      await read(`SELECT place, seq FROM ${t.queue} FORCE INDEX (line) WHERE ${where}
        ORDER BY ${order} LIMIT 1 OFFSET ${literal(exactlyCounted)}`)
    ).at(0)
  if ((await lastCounted(`line <= ${literal(lastLine)}`)) === undefined) return wholeQueue(t)

  const [ends] = await read(
    `SELECT MIN(seq) AS first_seq, MAX(seq) AS last_seq, ${now} AS now FROM ${t.queue}`,
  )
  const time = literal(integer(ends?.now))
  const [parts, rests, estimated] = [new Array<string>(), new Array<string>(), new Set<string>()]
  for (const { group, where } of await rangesOfLines(read, t, lastLine))
    for (const section of [`${where} AND place <= ${time}`, `${where} AND place > ${time}`]) {
      parts.push(`SELECT seq, 1 AS weight FROM ${firstRows(t, section, exactlyCounted + 1)}`)
      const last = await lastCounted(section, 'place, seq')
      if (last === undefined) continue
      rests.push(
        `${section} AND (place, seq) > (${literal(integer(last.place))}, ${literal(integer(last.seq))})`,
      )
      estimated.add(group)
    }
  if (rests.length > 0)
    parts.push(sampleOf(t, integer(ends?.first_seq), integer(ends?.last_seq), rests.join(' OR ')))
  if (parts.length === 0) return wholeQueue(t)
  return {
    from: `(${unionOf(parts)}) w STRAIGHT_JOIN ${t.queue} q FORCE INDEX (PRIMARY) USING (seq) LEFT JOIN ${t.side} s USING (seq)`,
    estimated,
  }
}

/** Counts the rows of {@link WeightedQueue} that meet a condition. */
export function weightOf(condition = 'TRUE'): string {
  return `ROUND(SUM(IF(${condition}, weight, 0)))`
}

/** The clauses from `FROM` on for the first rows of a range of one line and group. */
export function firstRows({ queue }: Tables, range: string, limit: number): string {
  return `${queue} FORCE INDEX (line) WHERE ${range} ORDER BY place, seq LIMIT ${literal(limit)}`
}

/** Steps through the index from one group of a line to the next. */
export async function rangesOfLines(read: Read, { queue }: Tables, lastLine: number): Promise<LineRange[]> {
  const ranges: LineRange[] = []
  for (let rest = 'TRUE'; ;) {
    const [row] = await read(`SELECT line, grp FROM ${queue} FORCE INDEX (line)
      WHERE line <= ${literal(lastLine)} AND (${rest}) ORDER BY line, grp LIMIT 1`)
    if (row === undefined) return ranges
    const [line, group] = [literal(integer(row.line)), literal(row.grp)]
    ranges.push({ line: integer(row.line), group: text(row.grp), where: `line = ${line} AND grp = ${group}` })
    rest = `line > ${line} OR line = ${line} AND grp > ${group}`
  }
}

function sampleOf({ queue }: Tables, first: number, last: number, condition: string): string {
  const end = last + 1
  const bounds = Array.from(
    { length: strata },
    (_, n) => end - Math.ceil((end - first) * (1 - n / strata) ** 3),
  )
  const starts = [...new Set(bounds)]
  const samples = starts.map((start, n) => {
    const width = (starts[n + 1] ?? end) - start
    const size = Math.min(width, sampledPerStratum)
    return { where: `seq BETWEEN ${literal(start)} AND ${literal(start + size - 1)}`, weight: width / size }
  })
  const weight = `ELT(INTERVAL(seq, ${starts.map(literal).join()}), ${samples.map(({ weight }) => weight.toFixed(2)).join()}) + 0`
  return `SELECT seq, ${weight} FROM ${queue} FORCE INDEX (PRIMARY)
    WHERE (${samples.map(({ where }) => where).join(' OR ')}) AND (${condition})`
}
