import { literal, type AxisNames } from '../../sql/names.ts'
import { laneMutexCount } from './examine-key.ts'
import { tokens } from './group-limits.ts'
import { isOver } from './line.ts'

/** Takes the mutex of a tenant `u.tenant` without waiting. Its counter must be read by a later statement. */
export function tenantMutex({ lockSeed }: AxisNames): string {
  return `pg_try_advisory_xact_lock(
      hashtextextended('tenants ' || p_group, ${literal(lockSeed)}::bigint) # (hashtext(u.tenant) & ${String(laneMutexCount - 1)}))`
}

/** Joins the limits of `u.tenant`, named as for groups, and its counter `t`. */
export function withCounter({ tenant }: AxisNames): string {
  return `left join lateral (
        select (l.own ->> 0)::integer as p_concurrency, (l.own ->> 1)::double precision as p_rate, (l.own ->> 2)::integer as p_burst
        from (select coalesce(p_limits -> u.tenant, p_limits -> '') as own offset 0) l where u.tenant <> '' offset 0) l on true
      left join lateral (select t.* from ${tenant} t where t.group_name = p_group and t.tenant = u.tenant offset 0) t on true`
}

/** The rows that a tenant of {@link withCounter} may lease, up to `p_limit`. */
export function tenantAllowance({ queue }: AxisNames): string {
  return `greatest(0, least(p_limit, floor(${tokens}),
        p_concurrency - (select count(*) from ${queue} q where q.seq = any (t.leased) and not ${isOver()})))::integer`
}

/** Block that charges the leased rows `v_seqs` to their tenants. It reads the time anew, under their mutexes. */
export function chargeTenants(names: AxisNames): string {
  return `declare v_now timestamptz := clock_timestamp(); begin
      insert into ${names.tenant} (group_name, tenant, tokens, counted_at, refill_seconds, leased)
      select p_group, u.tenant, coalesce(${tokens} - cardinality(u.seqs), t.tokens),
        coalesce(case when p_rate is null and t.tokens is not null then t.counted_at end, v_now),
        coalesce(p_burst / p_rate, t.refill_seconds, 0),
        -- An expired lease stays listed while its owner can still renew it.
        array(${ownedRows(names)}) || case when p_concurrency is not null then u.seqs end
      from (select m.tenant, array_agg(m.seq) as seqs
        from (select m.tenant, m.seq from ${names.message} m where m.seq = any (v_seqs) offset 0) m group by 1) u
      ${withCounter(names)}
      where p_concurrency is not null or p_rate is not null
      on conflict (group_name, tenant) do update set tokens = excluded.tokens, counted_at = excluded.counted_at,
        refill_seconds = excluded.refill_seconds, leased = excluded.leased;
      end;`
}

/** Statement that deletes the counters that have been full for a minute, in all groups, since a group may be gone. */
export function deleteIdleCounters(names: AxisNames): string {
  return `delete from ${names.tenant} t where t.ctid = any (array(
    select t.ctid from ${names.tenant} t
    where date_part('epoch', v_now - t.counted_at) > t.refill_seconds + 60 and not exists (${ownedRows(names)} offset 0)
    limit 20000 for update skip locked));`
}

function ownedRows({ queue }: AxisNames): string {
  return `select q.seq from ${queue} q where q.seq = any (t.leased) and q.owner is not null`
}
