import type { StatusCounts } from '@litebus/core'
import type { CountOptions, SharedChores } from '@litebus/core/adapter'
import { cancelledByOperator, exactlyCounted as exact, shareCounts } from '@litebus/core/internal'
import type { Database } from '../database/database.ts'
import { withPlannerSettings } from '../database/planner-settings.ts'
import { hasLane } from '../schema/current/function-parts.ts'
import { literal, type AxisNames } from '../sql/names.ts'
import { isHeld } from './selection-sql.ts'
import { weightedQueue, weightOf } from './weighted-queue.ts'

/** Read once for the statement, not for each row. */
const now = '(select clock_timestamp())'

/**
 * Counts for gauges, in bounded time however long the queue is. One instance computes them for all; undefined until
 * the first result is stored. Cancelled messages are left out.
 */
export function queueStatistics(
  database: Database,
  axis: AxisNames,
  { chores, includeBlocked = false }: { readonly chores: SharedChores; readonly includeBlocked?: boolean },
): Promise<StatusCounts | undefined> {
  return shareCounts(chores, includeBlocked, () => count(database, axis, includeBlocked))
}

/**
 * Messages are leased in arrival order, so attempted ones are at the head of the queue. Beyond the head only a total is
 * needed, which the planner's statistics provide. Cost is dominated by the counted rows, so they are neither
 * materialized nor sorted; `count(distinct …)` would sort.
 */
async function count(database: Database, axis: AxisNames, includeBlocked: boolean): Promise<StatusCounts> {
  const { queue, dead, message } = axis
  // `offset 0` keeps this an index probe per row: a join could read all dead letters.
  const isBlocked = includeBlocked
    ? 'false'
    : `exists (select from ${dead} x where x.lane = q.lane and x.blocks offset 0)`
  const firstOfLane = `(select * from ${queue} w where (w.lane, w.seq) >= (q.lane, 0) and w.lane <= q.lane
    order by w.lane, w.seq limit 1)`
  const isHeldBack = `exists (${heldLanes(axis, firstOfLane)} offset 0)`
  const canRun = `(q.lane is null or not (${isBlocked} or ${isHeldBack}))`
  const head = String(exact + 1)
  const sizeOf = (table: string): string => `(select case when c.reltuples > 0 and c.relpages > 0
      then c.reltuples / c.relpages * (pg_relation_size(c.oid) / current_setting('block_size')::int) else 0 end
    from pg_catalog.pg_class c where c.oid = '${table.replaceAll("'", "''")}'::regclass)`
  // Steps through the index from one group to the next.
  const firstDue = (condition: string): string => {
    const first = (
      groups: string,
      limit = '1',
    ): string => `(select q.group_name, q.due_at, q.lane from ${queue} q
      where ${groups} and q.due_at is not null and ${condition} and q.lease_expires_at is null
      order by q.group_name, q.due_at limit ${limit})`
    return `(with recursive g as (${first('true')}
      union all select n.* from g cross join lateral ${first('q.group_name > g.group_name')} n)
      select min(d.due_at) from g cross join lateral (
        select q.due_at from ${first('q.group_name = g.group_name', head)} q where ${canRun} order by q.due_at limit 1) d)`
  }
  const [row] = await database.read(
    'count messages',
    `with head as (select q.seq, q.attempts, q.due_at, q.lease_expires_at from ${queue} q order by q.seq limit ${head}),
    counted as (select count(*) as n, count(*) filter (where h.lease_expires_at > ${now}) as leased,
        count(*) filter (where h.attempts > 0 and (h.lease_expires_at > ${now}) is not true) as retried,
        min(h.lease_expires_at) filter (where h.lease_expires_at <= ${now}) as expired,
        min(h.seq) filter (where h.due_at is null and h.lease_expires_at is null) as first,
        max(h.seq) as last
      from head h),
    letters as (select case when x.blocks then x.lane end as lane from ${dead} x
      where x.code <> ${literal(cancelledByOperator.code)} order by x.seq limit ${head}),
    lanes as (select l.lane, count(*) as n from letters l group by l.lane),
    parked as (select coalesce(sum(k.n::integer), 0) as n, count(k.lane) as keys from lanes k)
    select (case when c.n > ${String(exact)} then greatest(c.n, ${sizeOf(queue)}) else c.n end)::bigint::text,
      c.leased::text, c.retried::text,
      (case when p.n > ${String(exact)} then greatest(p.n, ${sizeOf(dead)}) else p.n end)::bigint::text,
      (case when p.n > ${String(exact)} then greatest(p.keys, ${someBlockedKeys(dead)}) else p.keys end)::text,
      (date_part('epoch', clock_timestamp() - least(c.expired, ${firstDue('q.lane is null')}, ${firstDue(hasLane.replace('lane', 'q.lane'))},
        (select m.created_at from ${message} m where m.seq = coalesce(
          (select q.seq from (select q.seq, q.lane from ${queue} q where q.seq between c.first and c.last
            and q.due_at is null and q.lease_expires_at is null order by q.seq limit ${head}) q where ${canRun} order by q.seq limit 1),
          case when c.n > ${String(exact)} then ${sampledFirst(queue, canRun)} end)))) * 1000)::text
    from counted c, parked p`,
    [],
  )
  const [all, leased, retryScheduled, parked, keysBlocked, age] = (row ?? []).map((value) =>
    Number(value ?? 0),
  )
  const isDue = row?.[5] != null && (age ?? 0) >= 0
  return {
    awaiting: Math.max(0, (all ?? 0) - (leased ?? 0) - (retryScheduled ?? 0)),
    leased: leased ?? 0,
    retryScheduled: retryScheduled ?? 0,
    parked: parked ?? 0,
    keysBlocked: keysBlocked ?? 0,
    ...(isDue ? { oldestDueAgeMs: age ?? 0 } : undefined),
  }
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

/**
 * Estimates the oldest ready row where the head of the queue has none, as behind many delayed messages. No index has
 * only ready rows, so short ranges are sampled, each a quarter further from the end of the queue than the one before.
 */
function sampledFirst(queue: string, canRun: string): string {
  return `(select min(r.seq)
    from (select (select max(q.seq) from ${queue} q) + 1 - (1.25::float8 ^ n)::bigint as seq from generate_series(0, 100) n) p
    cross join lateral (select q.seq from ${queue} q where q.seq between p.seq - 20 and p.seq
      and q.due_at is null and q.lease_expires_at is null and ${canRun} order by q.seq limit 1) r)`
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
