import type { AxisNames } from '../names.ts'
import {
  bodyBytesOf,
  comesLater,
  earlierRows,
  filterOf,
  fromMicros,
  isolationGuard,
  leasedColumns,
  leasingSettings,
  micros,
  onePlan,
  selectionWith,
} from './function-parts.ts'
import { isKeyedRow, isReadyRow, isTimedRow, position } from './group-parts.ts'
import { isExhausted, parkExhausted, trustedLosses } from './lost-leases.ts'

/**
 * Leases rows without an ordering key: due ones by time, then ready ones by position. A row whose lease was lost is due
 * again once a sweep has ended that lease. The header reports how far the scan got and under which snapshot, so that
 * the next scan can skip dead entries. Rows are relocated by `ctid`; one that a sweep updated before it was locked has
 * a new `ctid` and is left to the next scan. It still counts toward the limit, so the header reports whether the limit
 * was reached: fewer rows do not mean that none are left.
 */
export function leaseReadyFunction(names: AxisNames): string {
  const isOrdinary = `q.lease_expires_at is null and q.losses <= v_trusted and not ${isExhausted()}`
  const searched = `${isTimedRow} and q.due_at >= v_due_from and q.due_at <= v_now
    and q.due_at < coalesce(v_due_to, 'infinity')`
  const findSuspect = `select q.due_at into v_suspect from ${names.queue} q
  where ${searched} and ${filterOf(names)}
    and q.lease_expires_at is null and (q.losses > v_trusted or ${isExhausted()})
  order by q.due_at limit 1;`
  return `create or replace function ${names.fn('lease_ready')}(
  p_from bigint, p_due_from bigint, p_due_limit integer, p_limit integer, p_owner text, p_lease_ms double precision,
  p_max_attempts integer, p_marks boolean, p_lanes boolean, p_lanes_if_full boolean, p_tenants text[], p_contracts text[],
  p_max_bytes bigint default null, p_group text default '', p_fair boolean default false
) returns table (${leasedColumns})
${leasingSettings} set enable_hashjoin = off set enable_sort = off ${onePlan}
as $litebus$
#variable_conflict use_column
declare
  v_now timestamptz := clock_timestamp();
  v_xmin text := pg_snapshot_xmin(pg_current_snapshot())::text;
  v_due_from timestamptz := ${fromMicros('p_due_from')};
  v_unfiltered boolean := p_tenants is null and p_contracts is null;
  v_trusted integer := ${trustedLosses};
  v_generation bigint := nextval('${names.generation.replaceAll("'", "''")}'::regclass);
  v_sequence bigint;
  v_suspect timestamptz;
  v_due_to timestamptz;
  v_parked bigint := 0;
  v_next timestamptz;
  v_leased bigint;
  v_lanes boolean;
begin
  ${isolationGuard}
  select case when is_called then last_value else 0 end into v_sequence from ${names.sequence};
  return query with due as materialized (
    select q.ctid as tid, q.seq from ${names.queue} q
    where ${isTimedRow} and q.due_at >= v_due_from and q.due_at <= v_now
      and ${isOrdinary} and ${filterOf(names)}
    order by q.due_at limit p_due_limit for update skip locked
  ), ready as (
    select q.ctid as tid, q.seq from ${names.queue} q
    where ${position} > p_from and ${isReadyRow}
      and q.lease_expires_at is null and ${filterOf(names)}
    order by ${position} limit p_limit - (select count(*) from due) for update skip locked
  ), locked as materialized (
    select array_agg(c.tid) filter (where (c.bytes >= p_max_bytes) is not true) as tids,
      count(*) >= p_limit or coalesce(max(c.bytes) >= p_max_bytes, false) as is_full
    from (
      select c.tid, sum(${bodyBytesOf(names, 'c.seq')}) over (${earlierRows}) as bytes
      -- In a call that reserves part of its limit for ready rows, these also come first within the byte limit.
      from (
        select d.* from due d where p_due_limit >= p_limit
        union all select r.* from ready r
        union all select d.* from due d where p_due_limit < p_limit) c
    ) c
  ), found as materialized (
    select set_config('litebus.is_full', k.is_full::text, true) as told from locked k
  ), l as (
    -- An array instead of a join, which would start a scan per row, each asking the file system for the table size.
    update ${names.queue} q
    set lease_expires_at = v_now + p_lease_ms * interval '1 millisecond', owner = p_owner,
      generation = v_generation, attempts = q.attempts + 1
    where q.ctid = any ((select k.tids from locked k)::tid[])
    returning q.seq, q.attempts, q.first_failure_at, q.due_at
  )
  select ${selectionWith(`l.attempts::text || coalesce(':' || ${micros('l.due_at')}::text, '')`)}
  from (select l.* from l order by l.due_at, l.seq) l
    cross join lateral (select m.* from ${names.message} m where m.seq = l.seq offset 0) m
  where (select f.told from found f) is not null;
  get diagnostics v_leased = row_count;
  -- Spares the caller a second statement when no row has an ordering key.
  if p_lanes and (p_lanes_if_full or v_leased < p_limit) then
    perform from ${names.queue} q where ${isKeyedRow} order by q.lane limit 1;
    v_lanes := found;
  end if;

  -- Search for suspects only up to the first ordinary due row: an outage can leave a million due rows.
  select q.due_at into v_due_to from ${names.queue} q
  where ${isTimedRow} and q.due_at >= v_due_from and q.due_at <= v_now
    and ${isOrdinary} and ${filterOf(names)}
  order by q.due_at limit 1;
  ${findSuspect}
  if v_suspect is not null then
    ${parkExhausted(
      names,
      `select q.seq from ${names.queue} q
        where ${searched} and q.due_at >= v_suspect
          and q.lease_expires_at is null and ${isExhausted()} and ${filterOf(names)}
        order by q.due_at limit 1000 for update skip locked`,
    )}
    ${findSuspect}
  end if;
  select q.due_at into v_next from ${names.queue} q
  where ${isTimedRow} and ${comesLater} order by q.due_at limit 1;
  o_metadata := json_build_object(
    'generation', v_generation, 'sequence', v_sequence, 'parked', v_parked, 'now', ${micros('v_now')},
    'suspect', ${micros('v_suspect')}, 'dueTo', ${micros('v_due_to')}, 'nextDue', ${micros('v_next')},
    'xmin', v_xmin, 'lanes', v_lanes, 'full', current_setting('litebus.is_full')::boolean,
    'xid', case when p_marks then pg_current_xact_id() else pg_current_xact_id_if_assigned() end::text)::text;
  return next;
end $litebus$`
}
