import { provisionalKeepMs } from '@litebus/core/internal'
import { literal, type AxisNames, type Names } from '../../sql/names.ts'
import { laneMutexCount } from './examine-key.ts'
import { countedSeconds, heldForMs, leasedMessages, refilled } from './group-limits.ts'
import { tenantOfRow } from './line.ts'
import { shareOfSteps } from './ticket-rows.ts'

/** The key of the advisory lock that is the mutex of a tenant. Its counter must be read by a statement after the lock. */
export function tenantLock({ lockSeed }: AxisNames, tenant: string): string {
  return `hashtextextended('tenants ' || p_group, ${literal(lockSeed)}::bigint) # (hashtext(${tenant}) & ${String(laneMutexCount - 1)})`
}

const sinceLastCharge = `${countedSeconds} - coalesce(t.provisional_seconds, 0)`

/** The tokens of a counter `t` now, as in `tokensOf`. */
export const tokens: string = refilled(
  'least(t.tokens + p_rate * abs(coalesce(t.provisional_seconds, 0)), p_burst - t.provisional_tokens)',
  sinceLastCharge,
)

/** The columns of a bucket. */
export const bucketColumns = [
  'tokens',
  'counted_at',
  'refill_seconds',
  'provisional_seconds',
  'provisional_tokens',
] as const

/** The assignments that store a bucket in `on conflict do update`. */
export const setBucket: string = bucketColumns.map((column) => `${column} = excluded.${column}`).join(', ')

/** Selects the {@link bucketColumns} of a counter `t` after `count` tokens are taken, as in `afterCharge`. */
export function afterCharge(count: string): string {
  const refillSeconds = `(p_burst - least(0, ${tokens} - ${count})) / p_rate`
  return `select ${tokens} - ${count} as tokens, v_now as counted_at, ${refillSeconds} as refill_seconds,
          null::double precision as provisional_seconds, null::double precision as provisional_tokens
        where not p_is_provisional and p_rate is not null
        union all select t.tokens, coalesce(t.counted_at, v_now), coalesce(t.refill_seconds, 0), t.provisional_seconds, t.provisional_tokens
        where not p_is_provisional and p_rate is null
        union all select t.tokens - ${count}, coalesce(t.counted_at, v_now),
          greatest(t.refill_seconds, coalesce(${countedSeconds}, 0) + greatest(${refillSeconds}, ${String(provisionalKeepMs / 1000)})),
          coalesce(${countedSeconds}, 0), greatest(0, t.provisional_tokens - coalesce(p_rate, 0) * abs(${sinceLastCharge})) + ${count}
        where p_is_provisional`
}

/** The members of a JSON array from `chargeValues` as columns, named like the parameters for groups. */
export function limitColumns(array: string): string {
  return `(${array} ->> 0)::integer as p_concurrency, (${array} ->> 1)::double precision as p_rate,
        (${array} ->> 2)::integer as p_burst, (${array} ->> 3)::integer as p_max, (${array} ->> 5) is not null as p_is_provisional`
}

/** Joins the limits of `u.tenant`, and its counter `t`. */
export function withCounter({ tenant }: AxisNames): string {
  return `left join lateral (
        select ${limitColumns('l.own')}
        from (select coalesce(p_limits -> u.tenant, p_limits -> '') as own offset 0) l where u.tenant <> '' offset 0) l on true
      left join lateral (select t.* from ${tenant} t where t.group_name = p_group and t.tenant = u.tenant offset 0) t on true`
}

/** The rows that a tenant of {@link withCounter} may lease, up to `p_limit`. */
export function tenantAllowance(shared: Names, names: AxisNames): string {
  return `(select greatest(0, least(p_limit, case when ${heldForMs} > 0 then 0 end, floor(${tokens} - s.tokens),
        p_concurrency - ${leasedMessages(names)} - s.slots))::integer from (${shareOfSteps(shared, names.axis, 'u.tenant')}) s)`
}

/** Block that charges the leased rows `v_seqs` to their tenants. It reads the time anew, under their mutexes. */
export function chargeTenants(names: AxisNames): string {
  return `declare v_now timestamptz := clock_timestamp(); begin
      insert into ${names.tenant} (group_name, tenant, ${bucketColumns.join(', ')}, leased)
      select p_group, u.tenant, b.*,
        -- An expired lease stays listed while its owner can still renew it.
        array(${ownedRows(names)}) || case when p_concurrency is not null then u.seqs end
      from (select m.tenant, array_agg(m.seq) as seqs
        from (select coalesce(${tenantOfRow}, (select m.tenant from ${names.message} m where m.seq = q.seq)) as tenant, q.seq
          from ${names.queue} q where q.seq = any (v_seqs) offset 0) m group by 1) u
      ${withCounter(names)}
      cross join lateral (${afterCharge('cardinality(u.seqs)')}) b
      where p_concurrency is not null or p_rate is not null or p_is_provisional
      on conflict (group_name, tenant) do update set ${setBucket}, leased = excluded.leased;
      end;`
}

/** Statement that deletes the counters that have been full for a minute, in all groups, since a group may be gone. */
export function deleteIdleCounters(names: AxisNames): string {
  return `delete from ${names.tenant} t where t.ctid = any (array(
    select t.ctid from ${names.tenant} t
    where ${countedSeconds} > t.refill_seconds + 60 and (t.held_until > v_now) is not true
      and not exists (${ownedRows(names)} offset 0)
    limit 20000 for update skip locked));`
}

function ownedRows({ queue }: AxisNames): string {
  return `select q.seq from ${queue} q where q.seq = any (t.leased) and q.owner is not null`
}
