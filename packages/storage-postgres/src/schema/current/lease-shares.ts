import { literal, type AxisNames, type Names } from '../names.ts'
import {
  bodyBytesOf,
  earlierRows,
  filterOf,
  isolationGuard,
  leasedColumns,
  leasedSelection,
  leasingSettings,
  onePlan,
} from './function-parts.ts'
import { position } from './group-parts.ts'
import { endLostLease, isOver, lockGoneOwners } from './lost-leases.ts'

/**
 * Leases an equal number of rows from each of the next tenants after a cursor, wrapping around. It covers rows that have
 * a tenant, but no ordering key or due time. A row whose lease is over gets a due time, which hands it to `lease_ready`.
 */
export function leaseSharesFunction(shared: Names, names: AxisNames): string {
  const isWanted = `q.group_name = p_group and q.due_at is null and (q.lease_expires_at is null or ${isOver()})
        and ${filterOf(names)}`
  const tenantsAfter = (start: string, end: string): string => `array(
    with recursive t(tenant, n) as (
      select ${start} collate "C", cardinality(v_tenants)
      union all
      select q.tenant, t.n + 1 from t cross join lateral (
        select q.tenant from ${names.queue} q where q.tenant > t.tenant and ${end} and ${isWanted}
        order by q.tenant limit 1) q
      where t.n < p_limit
    ) select t.tenant from t offset 1)`
  return `create or replace function ${names.fn('lease_shares')}(
  p_cursor text, p_limit integer, p_owner text, p_lease_ms double precision, p_tenants text[], p_contracts text[],
  p_max_bytes bigint, p_group text
) returns table (${leasedColumns})
${leasingSettings} set enable_hashjoin = off ${onePlan}
as $litebus$
#variable_conflict use_column
declare
  v_now timestamptz := clock_timestamp();
  v_unfiltered boolean := p_contracts is null;
  v_generation bigint := nextval(${literal(names.generation)}::regclass);
  v_gone text[];
  v_tenants text[] := '{}';
  v_rows tid[];
  v_lost tid[];
begin
  ${isolationGuard}
  ${lockGoneOwners(shared)}
  if p_tenants is null then
    v_tenants := ${tenantsAfter('p_cursor', 'true')};
    v_tenants := v_tenants || ${tenantsAfter(`''::text`, 'q.tenant <= p_cursor')};
  else
    v_tenants := array(
      select u.tenant from (select distinct unnest(p_tenants) collate "C" as tenant) u
      where exists (select from ${names.queue} q where q.tenant = u.tenant and ${isWanted} offset 0)
      order by u.tenant <= p_cursor, u.tenant limit p_limit);
  end if;
  select array_agg(c.tid order by c.round, c.n) filter (where not c.is_lost and (c.bytes >= p_max_bytes) is not true),
    array_agg(c.tid) filter (where c.is_lost)
  into v_rows, v_lost from (
    select r.*, u.n, sum(${bodyBytesOf(names, 'r.seq')}) over (order by r.round, u.n ${earlierRows}) as bytes
    from unnest(v_tenants) with ordinality u(tenant, n) cross join lateral (
      select r.*, row_number() over () as round from (
        select q.ctid as tid, q.seq, q.lease_expires_at is not null as is_lost from ${names.queue} q
        where q.tenant = u.tenant and ${isWanted}
        order by ${position} limit p_limit / greatest(cardinality(v_tenants), 1) for update skip locked) r) r
  ) c;
  if v_lost is not null then
    update ${names.queue} q set due_at = clock_timestamp(), ${endLostLease} where q.ctid = any (v_lost);
  end if;
  return query with l as (
    update ${names.queue} q
    set lease_expires_at = v_now + p_lease_ms * interval '1 millisecond', owner = p_owner,
      generation = v_generation, attempts = q.attempts + 1
    where q.ctid = any (v_rows)
    returning q.seq, q.tenant, q.attempts, q.first_failure_at
  )
  select ${leasedSelection}
  from (select l.* from l order by row_number() over (partition by l.tenant order by l.seq), l.tenant <= p_cursor, l.tenant) l
    cross join lateral (select m.* from ${names.message} m where m.seq = l.seq offset 0) m;
  o_metadata := json_build_object('generation', v_generation, 'last', v_tenants[cardinality(v_tenants)],
    'full', v_rows is not null or v_lost is not null or cardinality(v_tenants) = p_limit)::text;
  return next;
end $litebus$`
}
