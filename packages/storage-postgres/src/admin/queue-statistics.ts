import type { QueueStatistics, StatusCounts } from '@litebus/core'
import type { CountOptions } from '@litebus/core/adapter'
import {
  cancelledByOperator,
  defaultGroup,
  exactlyCounted as exact,
  statisticsOf,
} from '@litebus/core/internal'
import type { Database } from '../database/database.ts'
import { withPlannerSettings } from '../database/planner-settings.ts'
import { groupOf } from '../schema/current/message-columns.ts'
import { literal, type AxisNames } from '../sql/names.ts'
import { isHeld } from '../sql/message-state.ts'
import { weightedQueue, weightOf } from './weighted-queue.ts'

/**
 * Counts by group for gauges, in bounded time however long the queue is. Cancelled messages are left out. Of many dead
 * letters the newest are read, and their counts are scaled to the size of the table.
 */
export async function queueStatistics(
  database: Database,
  axis: AxisNames,
  includeBlocked: boolean,
): Promise<QueueStatistics> {
  const { dead, message } = axis
  const size = `(select case when c.reltuples > 0 and c.relpages > 0
      then c.reltuples / c.relpages * (pg_relation_size(c.oid) / current_setting('block_size')::int) else 0 end
    from pg_catalog.pg_class c where c.oid = ${literal(dead)}::regclass)`
  const isLater = `q.due_at > (select clock_timestamp()) and q.lease_expires_at is null`
  // `offset 0` keeps the lookups of dead letters and messages index probes: a join could read the whole table.
  const rows = await withPlannerSettings(database, 'count messages')(
    `with queued as materialized ${weightedQueue(axis)},
    waiting as (select l.lane from (select distinct q.lane from queued q where q.lane is not null) l
        where not $1::boolean and exists (select from ${dead} x where x.lane = l.lane and x.blocks offset 0)
      union (${heldLanes(axis, 'queued')})),
    counted as (select q.group_name, ${weightOf(`q.attempts = 0 and (${isLater}) is not true`)} as awaiting,
        ${weightOf(`q.attempts = 0 and ${isLater}`)} as delayed, ${weightOf(isHeld)} as leased,
        ${weightOf(`q.attempts > 0 and not ${isHeld}`)} as retried,
        min(coalesce(q.lease_expires_at, q.due_at)) filter (where b.lane is null) as due,
        min(q.seq) filter (where b.lane is null and q.due_at is null and q.lease_expires_at is null) as first
      from queued q left join waiting b on b.lane = q.lane group by 1),
    letters as materialized (select x.seq, case when x.blocks then x.lane end as lane from ${dead} x
      where x.code <> ${literal(cancelledByOperator.code)} order by x.seq desc limit ${String(exact + 1)}),
    whole as (select
        case when count(*) > ${String(exact)} then greatest(1, ${size} / count(*)) else 1 end as scale,
        greatest(count(distinct l.lane), case when count(*) > ${String(exact)} then ${someBlockedKeys(dead)} end) as keys
      from letters l),
    parked as (select coalesce((select ${groupOf('m')} from ${message} m where m.seq = l.seq offset 0), '') as group_name,
        count(*) as n from letters l group by 1)
    select group_name, c.awaiting::text, c.delayed::text, c.leased::text, c.retried::text, (p.n * w.scale)::bigint::text,
      (date_part('epoch', clock_timestamp() - least(case when c.due <= clock_timestamp() then c.due end,
        (select m.created_at from ${message} m where m.seq = c.first))) * 1000)::text, w.keys::text
    from counted c full join parked p using (group_name), whole w order by 1`,
    [includeBlocked],
  )
  const groups = rows.map(([group, awaiting, delayed, leased, retryScheduled, parked, age]) => ({
    group: group == null || group === '' ? defaultGroup : group,
    awaiting: Number(awaiting ?? 0),
    delayed: Number(delayed ?? 0),
    leased: Number(leased ?? 0),
    retryScheduled: Number(retryScheduled ?? 0),
    parked: Number(parked ?? 0),
    ...(age != null && { oldestDueAgeMs: Math.max(0, Number(age)) }),
  }))
  return statisticsOf(groups, Number(rows[0]?.[7] ?? 0))
}

/**
 * Selects the lanes of those of the queue rows `rows` that are waiting workflows with `onWait: 'holdKey'`. The inner filter
 * keeps the planner from charging a lookup of the message to each row, which would make it compile the statement.
 */
function heldLanes({ axis, message }: AxisNames, rows: string): string {
  return axis === 'inbox'
    ? `select w.lane from (select w.lane, w.seq from ${rows} w
        where w.lane is not null and w.due_at > now() and w.lifetime ->> 'onWait' = 'holdKey' offset 0) w
      where exists (select from ${message} m where m.seq = w.seq and m.step_activity in ('sleep', 'signal', 'children') offset 0)`
    : 'select null::text where false'
}

/** Counts blocked keys from the index of blocking dead letters, which also finds keys beyond the counted rows. */
function someBlockedKeys(dead: string): string {
  return `(select count(distinct b.lane) from (
    select x.lane from ${dead} x where x.lane is not null and x.blocks order by x.lane limit 1000) b)`
}

/** Counts by state, from the narrow tables only; succeeded messages are not counted. */
export async function statusCounts(
  database: Database,
  axis: AxisNames,
  { includeBlocked = false, mayEstimate = false }: CountOptions = {},
): Promise<StatusCounts> {
  const rows = mayEstimate
    ? `materialized ${weightedQueue(axis)}`
    : `not materialized (select q.*, 1 as weight, false as is_estimate from ${axis.queue} q)`
  const [row] = await withPlannerSettings(database, 'count messages')(
    `with queued as ${rows}, blocked as (select distinct x.lane from ${axis.dead} x where x.lane is not null and x.blocks),
    waiting as (select b.lane from blocked b where not $1::boolean
      union (${heldLanes(axis, 'queued')})),
    counted as (select ${weightOf('q.attempts = 0')} as awaiting, ${weightOf(isHeld)} as leased,
        ${weightOf(`q.attempts > 0 and not ${isHeld}`)} as retried, bool_or(q.is_estimate) as is_estimate,
        min(coalesce(q.lease_expires_at, q.due_at)) filter (where b.lane is null) as due,
        min(q.seq) filter (where b.lane is null and q.due_at is null and q.lease_expires_at is null) as first
      from queued q left join waiting b on b.lane = q.lane)
    select c.awaiting::text, c.leased::text, c.retried::text,
      (select count(*) from ${axis.dead})::text, (select count(*) from blocked)::text,
      (date_part('epoch', clock_timestamp() - least(case when c.due <= clock_timestamp() then c.due end,
        (select m.created_at from ${axis.message} m where m.seq = c.first))) * 1000)::text,
      (select nullif(count(*), 0) from ${axis.dead} x where x.code = $2::text)::text, c.is_estimate::text
    from counted c`,
    [includeBlocked, cancelledByOperator.code],
  )
  const [awaiting, leased, retryScheduled, parked, keysBlocked, age, cancelled, isEstimate] = row ?? []
  return {
    awaiting: Number(awaiting ?? 0),
    leased: Number(leased ?? 0),
    retryScheduled: Number(retryScheduled ?? 0),
    parked: Number(parked ?? 0),
    ...(cancelled != null && { cancelled: Number(cancelled) }),
    keysBlocked: Number(keysBlocked ?? 0),
    ...(age == null ? undefined : { oldestDueAgeMs: Math.max(0, Number(age)) }),
    ...(isEstimate === 'true' && { isEstimate: true }),
  }
}
