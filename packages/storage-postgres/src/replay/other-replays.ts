/* A message that is queued for one receiver does not serve the others, so their replays wait until it is published. */
import type { ReplayFilter } from '@litebus/core/adapter'
import { hasField } from '../schema/current/message-columns.ts'
import type { Names } from '../sql/names.ts'
import type { Run } from '../sql/statement.ts'
import { Selection, type Window } from './selection.ts'

/** The `from` and `where` clauses for those messages, with their rows `d`. */
function takenRows({ outbox: { queue, dead } }: Names, sql: Selection, window: Window): string {
  return `${sql.rows(window, `(select seq, lane from ${queue} union all select seq, lane from ${dead})`)}
    and ${hasField('m', 'replayTo')} and ${sql.isSelected()}`
}

/** Ends a window before the first of them. */
export async function beforeOtherReplays(
  run: Run,
  names: Names,
  filter: ReplayFilter,
  window: Window,
): Promise<Window> {
  const sql = new Selection(names, filter)
  const [row] = await run(`select (min(d.seq) - 1)::text ${takenRows(names, sql, window)}`, sql.values)
  return { ...window, to: row?.[0] ?? window.to }
}

/** The id of a dead letter that is the first of them, or blocks its key. */
export async function findBlocker(
  run: Run,
  names: Names,
  filter: ReplayFilter,
  window: Window,
): Promise<string | undefined> {
  const { dead, message } = names.outbox
  const sql = new Selection(names, filter)
  const [row] = await run(
    `select l.id::text from (select d.seq, d.lane ${takenRows(names, sql, window)} order by d.seq limit 1) t
    join ${dead} x on x.seq = t.seq or (x.lane = t.lane and x.blocks) join ${message} l on l.seq = x.seq order by x.seq limit 1`,
    sql.values,
  )
  return row?.[0] ?? undefined
}
