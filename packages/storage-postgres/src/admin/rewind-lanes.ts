import { laneMutexCount } from '../schema/current/examine-key.ts'
import type { AxisNames } from '../sql/names.ts'
import type { Run } from '../sql/statement.ts'

/** Takes the mutexes of an array literal of lanes, so that no lease call advances their positions until the transaction ends. */
export async function lockLanes(run: Run, axis: AxisNames, lanes: string): Promise<void> {
  await run(
    `select count(pg_advisory_xact_lock(${String(axis.laneLockClass)}, s.slot))::text from (
      select distinct hashtext(u.lane) & ${String(laneMutexCount - 1)} as slot from unnest($1::text[]) u(lane)
      where u.lane is not null order by 1) s`,
    [lanes],
  )
}

/** Moves the positions of locked lanes back to the rows `q (seq, lane)`, which have returned to the queue. */
export function rewindLanes(axis: AxisNames): string {
  return `update ${axis.lane} t set safe_from = least(t.safe_from, q.low), pending_from = least(t.pending_from, q.low)
    from (select q.lane, min(q.seq) as low from q where q.lane is not null group by q.lane) q
    where t.lane = q.lane`
}
