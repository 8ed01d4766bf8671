import { literal, type AxisNames, type Names } from '../names.ts'
import { isolationGuard } from './function-parts.ts'

/** Contracts share 32 bits of one number. */
function bitOf(contract: string): string {
  return `(1::bigint << (hashtext(${contract}) & 31))`
}

/** The contracts that sleepers look for, as bits; null where nobody has ever slept. */
function sought({ sought }: AxisNames): string {
  return `pg_sequence_last_value(${literal(sought)}::regclass)`
}

/** True unless nobody sleeps who looks for the contract: whom to wake is a query, and this is none. */
export function mayWake(names: AxisNames, contract: string): string {
  return `(${sought(names)} & ${bitOf(contract)}) <> 0`
}

/** Notifies the group of a sleeper `t`. The payload is the axis, followed by `:group` unless it is the default group. */
export function notifyGroup({ channel }: Names, { axis }: AxisNames): string {
  return `pg_notify(${literal(channel)}, concat_ws(':', '${axis}', nullif(t.group_name, '')))`
}

/** The same as {@link mayWake} for any contract. */
export function mayWakeAny(names: AxisNames): string {
  return `${sought(names)} <> 0`
}

/**
 * Lets a process sleep for `p_ms`, wakes it with 0, and forgets it with null. What all sleepers look for is kept in a
 * sequence, as that is read without a query; they take turns, or one of them would overwrite what another one adds.
 *
 * Roles that only work may not set a sequence, so a trigger does it as its owner, for whoever may write the table. A movable
 * store has no such roles, and no triggers on this table.
 */
export function sleepFunctions(shared: Names, names: AxisNames): readonly string[] {
  const setSought = `
  perform setval(${literal(names.sought)}::regclass, (
    select coalesce(bit_or(case when t.contracts is null then 4294967295 else
        (select bit_or(${bitOf('u.contract')}) from unnest(t.contracts) u(contract)) end), 0)
    from ${shared.sleeper} t where t.axis = '${names.axis}' and t.expires_at > clock_timestamp()));`
  const sleep = `create or replace function ${names.fn('sleep')}(
  p_id text, p_ms double precision, p_contracts text[], p_tenants text[], p_group text default ''
) returns void
language plpgsql volatile set search_path = pg_catalog, pg_temp
as $litebus$
begin
  ${isolationGuard}
  perform pg_advisory_xact_lock(hashtextextended('sleep', ${literal(names.lockSeed)}::bigint));
  insert into ${shared.sleeper} (id, axis, expires_at, contracts, tenants, group_name)
  values (p_id, '${names.axis}', clock_timestamp() + coalesce(p_ms, 0) * interval '1 millisecond', p_contracts, p_tenants, p_group)
  on conflict (id) do update
  set expires_at = excluded.expires_at, contracts = excluded.contracts, tenants = excluded.tenants;${names.isMovable ? setSought : ''}
  if p_ms is null then delete from ${shared.sleeper} t where t.id = p_id; end if;
end $litebus$`
  const trigger = `create or replace function ${names.fn('set_sought')}() returns trigger
language plpgsql volatile security definer set search_path = pg_catalog, pg_temp
as $litebus$
begin${setSought}
  return null;
end $litebus$`
  return names.isMovable ? [sleep] : [sleep, trigger]
}
