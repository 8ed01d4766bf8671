import type { AxisNames } from '../names.ts'
import {
  filterOf,
  fromMicros,
  isolationGuard,
  leasedColumns,
  leasedSelection,
  leasingSettings,
  rowsOfLane,
} from './function-parts.ts'
import { isTimedRow } from './group-parts.ts'
import { laneLockSlots } from './lease-lanes.ts'
import { isExhausted, trustedLosses } from './lost-leases.ts'

/**
 * Leases exactly one row with more consecutive lost leases than are tolerated. Lane heads go first, since they block
 * other rows.
 */
export function leaseSuspectFunction(names: AxisNames): string {
  const isSuspect = `(q.lease_expires_at is null and q.losses > v_trusted and not ${isExhausted()})`
  const unordered = `${isTimedRow} and q.due_at >= ${fromMicros('p_due_from')} and q.due_at <= v_now
      and ${isSuspect} and ${filterOf(names)}`
  return `create or replace function ${names.fn('lease_suspect')}(
  p_due_from bigint, p_lanes text[], p_owner text, p_lease_ms double precision, p_max_attempts integer,
  p_policy text, p_tenants text[], p_contracts text[], p_group text default ''
) returns table (${leasedColumns})
${leasingSettings} set enable_hashjoin = off
as $litebus$
#variable_conflict use_column
declare
  v_now timestamptz := clock_timestamp();
  v_unfiltered boolean := p_tenants is null and p_contracts is null;
  v_trusted integer := ${trustedLosses};
  v_generation bigint := nextval('${names.generation.replaceAll("'", "''")}'::regclass);
  v_seq bigint;
  v_head bigint;
  v_lane text;
  v_tried integer := 0;
  v_goes_on boolean := false;
  v_more boolean := false;
begin
  ${isolationGuard}
  foreach v_lane in array coalesce(p_lanes, '{}') loop
    v_tried := v_tried + 1;
    continue when not pg_try_advisory_xact_lock(
      ${String(names.laneLockClass)}, hashtext(v_lane) & ${String(laneLockSlots - 1)});
    -- Read head, leases and blocking dead letters in one snapshot: with two, a row settled in between is in neither.
    select q.seq into v_head from ${names.queue} q
    where ${rowsOfLane('v_lane', '0')}
      and (p_policy = 'skip' or not exists (select 1 from ${names.dead} d where d.lane = v_lane and d.blocks))
      and not case when exists (select 1 from ${names.lane} t where t.lane = v_lane) then exists (
        select 1 from ${names.lane} t cross join lateral (
          select 1 from ${names.queue} q
          where ${rowsOfLane('t.lane', 't.run_from')} and (q.lane, q.seq) <= (t.lane, t.run_to)
            and q.generation = t.generation and q.lease_expires_at > v_now offset 0) q
        where t.lane = v_lane)
      else exists (
        select 1 from ${names.queue} q where ${rowsOfLane('v_lane', '0')} and q.lease_expires_at > v_now)
      end
    order by q.lane, q.seq limit 1;
    select q.seq into v_seq from ${names.queue} q
    where q.seq = v_head
      and ${isSuspect} and (q.due_at is null or q.due_at <= v_now)
      and ${filterOf(names)}
    for update skip locked;
    exit when v_seq is not null;
  end loop;
  if v_seq is not null then
    select ${isSuspect} into v_goes_on from ${names.queue} q
    where ${rowsOfLane('v_lane', 'v_seq + 1')} order by q.lane, q.seq limit 1;
    v_goes_on := coalesce(v_goes_on, false);
  end if;
  update ${names.lane} t set generation = v_generation, run_from = v_seq, run_to = v_seq, used_at = v_now
  where v_seq is not null and t.lane = v_lane;
  v_more := v_goes_on or v_tried < coalesce(cardinality(p_lanes), 0);
  if v_seq is null then
    select q.seq into v_seq from ${names.queue} q where ${unordered} order by q.due_at limit 1 for update skip locked;
  end if;
  if v_seq is not null and not v_more then
    select true into v_more from ${names.queue} q where ${unordered} and q.seq <> v_seq order by q.due_at limit 1;
  end if;
  return query with l as (
    update ${names.queue} q
    set lease_expires_at = v_now + p_lease_ms * interval '1 millisecond', owner = p_owner, generation = v_generation,
      attempts = q.attempts + 1
    where q.seq = v_seq
    returning q.seq, q.attempts, q.first_failure_at
  ) select ${leasedSelection} from l join ${names.message} m on m.seq = l.seq;
  o_metadata := json_build_object('generation', v_generation, 'moreSuspects', coalesce(v_more, false),
    'laneGoesOn', v_goes_on)::text;
  return next;
end $litebus$`
}
