import { defaultGroup } from '@litebus/core/internal'
import { literal, type AxisNames, type Names } from '../../sql/names.ts'
import { isolationGuard } from './function-parts.ts'

/** Contracts share 32 bits of one number. */
function bitOf(contract: string): string {
  return `(1::bigint << (hashtext(${contract}) & 31))`
}

/** The contracts that sleepers look for, as bits; null where nobody has ever slept. */
function sought({ sought }: AxisNames): string {
  return `pg_sequence_last_value(${literal(sought)}::regclass)`
}

/** The setting in which a writer names the first id of an append whose rows it is going to claim. */
export const claimedSetting = 'litebus.claimed'

/** The setting in which a writer names the group whose wake-ups it is going to claim. A colon comes first, since the default group has no name. */
export const claimedWakeUpsSetting = 'litebus.claimed_wake_ups'

const isUnclaimed = (id: string): string =>
  `current_setting('${claimedSetting}', true) is distinct from ${id}::text`

/**
 * Notifies the group of the new row `v_seq`. The payload `axis:group:sequence` names the first such row of a transaction. The
 * later ones have equal payloads, which PostgreSQL merges. A test of `sought` spares the query if no sleeper wants the contract.
 */
export function notifyOfOne({ channel, sleeper }: Names, names: AxisNames): string {
  const { axis } = names
  return `if v_due is null and (${sought(names)} & ${bitOf('p_contract')}) <> 0 and ${isUnclaimed('p_id')} then
    perform pg_notify(${literal(channel)}, case when current_setting('litebus.named_${axis}', true) <> '' then ${payloadOfGroup(names)}
      else concat_ws(':', '${axis}', coalesce(nullif(t.group_name, ''), '${defaultGroup}'), set_config('litebus.named_${axis}', v_seq::text, true)) end)
    from ${sleeper} t where t.axis = '${axis}' and t.expires_at > v_now
        and (t.contracts is null or p_contract = any (t.contracts)) and (t.tenants is null or p_tenant = any (t.tenants))
        and t.group_name = p_group_name limit 1;
  end if;`
}

function payloadOfGroup({ axis }: AxisNames): string {
  return `concat_ws(':', '${axis}', nullif(t.group_name, ''))`
}

/** Notifies the group of a sleeper `t`. The payload is the axis, followed by `:group` unless it is the default group. */
export function notifyGroup({ channel }: Names, names: AxisNames): string {
  return `pg_notify(${literal(channel)}, ${payloadOfGroup(names)})`
}

/** True if a sleeper may want one of the messages `p_ids`. */
export function mayWakeAny(names: AxisNames): string {
  return `${sought(names)} <> 0 and ${isUnclaimed('p_ids[1]')}`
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
