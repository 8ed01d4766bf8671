import type { MessageFilter, RequeueResult } from '@litebus/core'
import { selectionOfFilter } from '@litebus/core/internal'
import type { Database } from '../database/database.ts'
import type { AxisNames } from '../sql/names.ts'
import { textArray, type Row, type Run } from '../sql/statement.ts'
import { lockLanes, rewindLanes } from './rewind-lanes.ts'
import { selectionSql } from './selection-sql.ts'

/**
 * Requeues dead letters under their original sequence, so they go first; those parked for lost leases run in isolation.
 * Takes their lane mutexes, because a concurrent lease call may be advancing a lane's position past them.
 * The trigger `restore_group` sets their groups, and `wake_key` wakes their keys.
 */
export async function requeue(
  { database, axis }: { readonly database: Database; readonly axis: AxisNames },
  { filter, limit }: { readonly filter: MessageFilter; readonly limit: number },
): Promise<RequeueResult> {
  if (filter.states?.includes('parked') === false) return { requested: 0, requeued: 0 }
  const { rows, values } = selectionSql(axis, { ...selectionOfFilter(filter), states: ['parked'] })
  return database.contended({ doing: 'requeue messages' }, async (run) => {
    const letters = await run(
      `select x.seq::text, x.lane ${rows}
      order by x.seq limit $${String(values.length + 1)}::bigint for update of x`,
      [...values, limit],
    )
    if (letters.length === 0) return { requested: 0, requeued: 0 }
    await lockLanes(run, axis, textArray(letters.map(([, lane]) => lane ?? null)))
    return { requested: letters.length, requeued: await requeueLocked(run, axis, letters) }
  })
}

/** Requeues the dead letters among some rows, which start with their sequence. They and their lanes must be locked. */
export async function requeueLocked(run: Run, axis: AxisNames, letters: readonly Row[]): Promise<number> {
  const [moved] = await run(
    `with x as (
        delete from ${axis.dead} x where x.seq = any ($1::bigint[])
        returning x.seq, x.lane, x.code, x.first_failure_at, x.failures
      ), q as (
        insert into ${axis.queue} (seq, due_at, losses, lane, first_failure_at, failures)
        select x.seq, clock_timestamp(), case when x.code = 'LEASE_EXPIRED' then 2 else 0 end, x.lane, x.first_failure_at, x.failures
        from x order by x.seq
        returning seq, lane
      ), l as (${rewindLanes(axis)}) select count(*)::text from q`,
    [letters.map(([sequence]) => sequence)],
  )
  return Number(moved?.[0] ?? 0)
}
