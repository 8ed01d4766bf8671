import type { AxisNames, Names } from '../../sql/names.ts'
import { isSuspect } from './examine-key.ts'
import { fromMicros, isolationGuard, micros } from './function-parts.ts'
import { heldForMs } from './group-limits.ts'
import {
  filterParameters,
  isCandidate,
  isInLine,
  lineFrom,
  lineOrder,
  lineParameters,
  lineSettings,
  place,
  tenantLineFrom,
  tenantOfRow,
} from './line.ts'
import { tenantAllowance, tenantLock, tokens, withCounter } from './tenant-counters.ts'

/** Selects the place of the first wanted row of `u.tenant` from a place on, leased or not. */
function firstPlace(names: AxisNames, start: string): string {
  return `select ${place} as place ${tenantLineFrom(names, '= u.tenant', start, 'true')} limit 1`
}

/** Returns the tenants that have rows in the line from `p_from` on, each with the first of these places. */
export function findTenantsFunction(names: AxisNames): string {
  return `create or replace function ${names.fn('find_tenants')}(${filterParameters}, p_priority integer, p_from bigint)
returns text
${lineSettings}
as $litebus$
declare
  v_now timestamptz := clock_timestamp();
  v_xmin bigint := pg_snapshot_xmin(pg_current_snapshot())::text::bigint;
  v_from timestamptz := ${fromMicros('p_from')};
  v_tenants json;
begin
  ${isolationGuard}
  select json_agg(json_build_array(u.tenant, ${micros('f.place')})) into v_tenants
  from (select distinct r.tenant from (
      select ${tenantOfRow} as tenant from ${names.queue} q
      where ${isInLine} and ${place} between v_from and v_now order by ${lineOrder} offset 0) r) u
    cross join lateral (${firstPlace(names, 'v_from')}) f;
  return json_build_object('tenants', coalesce(v_tenants, '[]'), 'now', ${micros('v_now')}, 'xmin', v_xmin,
    'xid', pg_current_xact_id()::text::bigint)::text;
end $litebus$`
}

/**
 * Lists the first rows of the tenants `p_turns` from the places `p_starts`, one of each in turn. A listed row leads to at most
 * one lease, so the list keeps to the limits. The empty tenant stands for the rows without one, which start at `p_front`.
 * `o_visits` has a `TenantVisit` for each tenant whose mutex was free. With `p_suspects`, which may also name woken jobs, it
 * lists those that the limits admit. If only one row is wanted, each may be that one.
 * A waiting suspect keeps its part of the allowance, unless the caller cannot run it and sets `p_passes_suspects`.
 */
export function tenantFrontFunction(shared: Names, names: AxisNames): string {
  const { queue, message } = names
  // A retry by version 3 can leave a row at its old place.
  const isReady = `${isCandidate(names)} and (q.due_at > v_now) is not true
          and not (p_passes_suspects and q.lease_expires_at is null and ${isSuspect})`
  const unscoped = lineFrom(names, 'p_front', isReady)
  const tenantOf = (seq: string): string => `(select m.tenant from ${message} m where m.seq = ${seq})`
  const turns = `unnest(p_turns, p_starts, v_locks) with ordinality u(tenant, start, is_locked, n)
      ${withCounter(names)}`
  return `create or replace function ${names.fn('tenant_front')}(
  ${filterParameters},
  p_limit integer, p_turns text[], p_starts bigint[], p_suspects bigint[], p_front timestamptz, v_now timestamptz, v_gone text[],
  ${lineParameters}, p_passes_suspects boolean default false, p_max_attempts integer default null,
  out o_seqs bigint[], out o_visits json
)
${lineSettings}
as $litebus$
declare
  v_locks boolean[];
  v_unscoped bigint[];
  v_lacks_tenants boolean;
begin
  if p_suspects is not null then
    p_turns := array(select coalesce((select q.tenant from ${queue} q where q.seq = s.seq), ${tenantOf('s.seq')})
      from unnest(p_suspects) s(seq));
  elsif p_front is not null and '' = any (p_turns) then
    select array_agg(r.seq), bool_or(r.tenant <> '') into v_unscoped, v_lacks_tenants
    from (select q.seq, m.tenant ${unscoped} limit p_limit) r;
    if v_lacks_tenants then
      -- Released packages write rows without their tenant, which would escape its limits.
      update ${queue} q set line_tenant = ${tenantOf('q.seq')}, queued_at = clock_timestamp()
      where q.seq = any (array(select q.seq ${unscoped} limit greatest(p_limit, 1000) for update of q skip locked))
        and ${tenantOf('q.seq')} <> '';
    end if;
  end if;
  v_locks := array(select case when u.tenant = '' then v_lacks_tenants is not true else pg_try_advisory_xact_lock(${tenantLock(names, 'u.tenant')}) end
    from unnest(p_turns) u(tenant));
  -- A counter may have been charged since the call began. Against an earlier time, that would refill its bucket.
  v_now := clock_timestamp();
  if p_suspects is not null then
    o_seqs := array(select p_suspects[a.n] from (
        select u.n, u.tenant, ${tenantAllowance(shared, names)} as allowed from ${turns} where u.is_locked offset 0) a
      where a.allowed >= case when p_limit = 1 then 1 else cardinality(array_positions(p_turns[:a.n], a.tenant)) end);
    return;
  end if;
  with a as materialized (
    select u.tenant, u.n, ${tenantAllowance(shared, names)} as allowed, ceil(greatest(${heldForMs}, 1000 * (1 - ${tokens}) / p_rate)) as wait_ms,
      case when u.tenant = '' then p_front else (${firstPlace(names, fromMicros('u.start'))}) end as place
    from ${turns} where u.is_locked
  ), s as materialized (
    select (p_limit - 1) / greatest(count(*), 1) + 1 as share from a where a.allowed > 0 and a.place is not null
  ), c as materialized (
    select a.*, case when a.tenant = '' then v_unscoped[:s.share] else array(
      select q.seq ${tenantLineFrom(names, '= a.tenant', 'a.place', isReady)} limit greatest(1, least(a.allowed, s.share))) end as seqs
    from a, s
  ) select array(select r.seq from c, unnest(c.seqs) with ordinality r(seq, round) where c.allowed > 0 order by r.round, c.n),
    (select json_agg(json_build_array(c.tenant, ${micros('c.place')},
      case when c.seqs[1] is null then 'busy' when c.allowed = 0 then 'limited' else 'ready' end,
      case when c.seqs[1] is not null and c.wait_ms > 0 then c.wait_ms end)) from c)
  into o_seqs, o_visits;
end $litebus$`
}
