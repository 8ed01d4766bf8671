import type { StatusCounts } from '@litebus/core'
import { cancelledByOperator } from '@litebus/core/internal'
import type { Database } from '../database/database.ts'
import type { AxisNames } from '../sql/names.ts'
import { isHeld } from './selection-sql.ts'

/** Counts by state, from the narrow tables only; succeeded messages are not counted. */
export async function statusCounts(
  database: Database,
  axis: AxisNames,
  includeBlocked = false,
): Promise<StatusCounts> {
  const [row] = await database.read(
    'count messages',
    `with blocked as (select distinct x.lane from ${axis.dead} x where x.lane is not null and x.blocks),
    counted as (select count(*) filter (where q.attempts = 0) as awaiting,
        count(*) filter (where q.lease_expires_at is not null and ${isHeld}) as leased,
        count(*) filter (where q.attempts > 0 and not ${isHeld}) as retried,
        min(coalesce(q.lease_expires_at, q.due_at)) filter (where b.lane is null) as due,
        min(q.seq) filter (where b.lane is null and q.due_at is null and q.lease_expires_at is null) as first
      from ${axis.queue} q left join blocked b on b.lane = q.lane and not $1::boolean)
    select c.awaiting::text, c.leased::text, c.retried::text,
      (select count(*) from ${axis.dead})::text, (select count(*) from blocked)::text,
      (date_part('epoch', clock_timestamp() - least(case when c.due <= clock_timestamp() then c.due end,
        (select m.created_at from ${axis.message} m where m.seq = c.first))) * 1000)::text,
      (select nullif(count(*), 0) from ${axis.dead} x where x.code = $2::text)::text
    from counted c`,
    [includeBlocked, cancelledByOperator.code],
  )
  const [awaiting, leased, retryScheduled, parked, keysBlocked, age, cancelled] = row ?? []
  return {
    awaiting: Number(awaiting ?? 0),
    leased: Number(leased ?? 0),
    retryScheduled: Number(retryScheduled ?? 0),
    parked: Number(parked ?? 0),
    ...(cancelled != null && { cancelled: Number(cancelled) }),
    keysBlocked: Number(keysBlocked ?? 0),
    ...(age == null ? undefined : { oldestDueAgeMs: Math.max(0, Number(age)) }),
  }
}
