/*
 * Finds queue rows for which there is no index, and examines a bounded number of rows in each call.
 *
 * A short queue is read whole. In a long one, the walk begins with the fronts of the lines, which have the running messages, the next
 * retries and the rows that hold up others. It then reads the rest of the queue in windows. The first text of a position names its part,
 * and the second is a sequence.
 */
import type { ListRange, PartialList } from '@litebus/core/adapter'
import { frontsOfLines, queueColumns } from '../admin/weighted-queue.ts'
import { groupsInLine } from '../schema/current/line.ts'
import { isOfKind, kindsInQueue, orderInKind } from '../schema/current/queue-kinds.ts'
import type { AxisNames } from '../sql/names.ts'
import type { Run } from '../sql/statement.ts'
import { storedGroup } from '../sql/stored-message.ts'

/** The parts of a walk. */
export const Part = { whole: '0', fronts: '1', rest: '2' } as const

/** The rows in one window of the rest. */
const windowSize = '50000'

/** What a walk looks for. */
interface Wanted {
  /** A condition on a queue row `q`. */
  readonly condition: string
  readonly group?: string | undefined
  /** The part at which it begins, if its range has no position. */
  readonly start: string
}

const isOfGroup = (alias: string): string => `${alias}.group_name = coalesce($1::text, ${alias}.group_name)`

/** The rows `q` of the group `$1`, by the index of kinds `k`. */
function rowsOfGroup(names: AxisNames, limit: string): string {
  return `(select * from k where ${isOfGroup('k')} offset 0) k,
    lateral (select ${queueColumns(names)} from ${names.queue} q where ${isOfKind} order by ${orderInKind} limit ${limit}) q`
}

/** Whether the queue, or one group, has at most so many rows. */
export async function hasAtMost(read: Run, names: AxisNames, most: number, group?: string): Promise<boolean> {
  const [[count] = []] = await read(
    `with recursive ${kindsInQueue(names)} select count(*)::text from (select from ${rowsOfGroup(names, '$2::integer')} limit $2::integer) r`,
    [group === undefined ? null : storedGroup(group), most + 1],
  )
  return Number(count) <= most
}

/** Reads the next rows of a walk. */
export async function walkQueue(
  read: Run,
  names: AxisNames,
  { condition, group, start }: Wanted,
  { limit, after }: ListRange,
): Promise<PartialList<{ readonly seq: string; readonly id: string }>> {
  const [part = start, position = ''] = after ?? []
  const from = /^\d{1,18}$/u.test(position) ? position : '0'
  const fronts = frontsOfLines(names, `select * from g where ${isOfGroup('g')}`)
  const examined =
    part === Part.whole
      ? `select q.* from ${rowsOfGroup(names, 'all')}`
      : part === Part.fronts
        ? fronts
        : `select ${queueColumns(names)} from ${names.queue} q where q.seq > $2::bigint order by q.seq limit ${windowSize}`
  const isNew = part === Part.rest ? `q.seq not in (select f.seq from (${fronts}) f)` : 'true'
  const rows = await read(
    `with recursive ${kindsInQueue(names)}, ${groupsInLine(names)}, examined as materialized (${examined})
    select r.seq::text, (select m.id::text from ${names.message} m where m.seq = r.seq), e.last_seq::text
    from (select case when count(*) = ${windowSize} then max(seq) end as last_seq from examined) e left join (
      select q.seq from examined q where q.seq > $2::bigint and ${isOfGroup('q')} and ${condition} and ${isNew}
      order by q.seq limit $3::integer) r on true
    order by r.seq`,
    [group === undefined ? null : storedGroup(group), from, limit],
  )
  const items = rows.flatMap(([seq, id]) =>
    seq == null || id == null ? [] : { item: { seq, id }, position: [part, seq] as const },
  )
  const endOfWindow = rows[0]?.[2]
  if (items.length === limit || part === Part.whole) return { items }
  if (part === Part.fronts) return { items, stoppedAt: [Part.rest, '0'] }
  return { items, stoppedAt: endOfWindow == null ? undefined : [Part.rest, endOfWindow] }
}
