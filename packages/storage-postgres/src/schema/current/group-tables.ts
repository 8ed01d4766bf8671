import type { AxisNames, Names } from '../names.ts'
import { hasLane, leasingSettings } from './function-parts.ts'
import { contractPrefix, groupIn } from './group-parts.ts'

/**
 * Locks all tables that the migration alters, or none. Running instances lock them in any order, so waiting for one while
 * holding another could deadlock. Each attempt waits longer, and the instances continue in between.
 */
export function lockAlteredTables({ owner, sleeper, inbox, outbox }: Names): string {
  return `do $litebus$ declare v_timeout text := current_setting('lock_timeout'); begin
  for v_attempt in 1..20 loop
    begin
      perform set_config('lock_timeout', (20 * v_attempt * v_attempt)::text, true);
      lock table ${[outbox.message, inbox.message, outbox.queue, inbox.queue, outbox.dead, inbox.dead, owner, sleeper].join(', ')};
      exit;
    exception when lock_not_available or deadlock_detected then
      if v_attempt = 20 then raise; end if;
    end;
    perform pg_sleep(0.05 * v_attempt);
  end loop;
  perform set_config('lock_timeout', v_timeout, true);
end $litebus$`
}

/** The group that a sleeper waits for, and one row per limited group with its token bucket and its leased rows. */
export function sharedGroupTables(names: Names): readonly string[] {
  return [
    `alter table ${names.sleeper} add column group_name text collate "C" not null default ''`,
    `create table ${names.groupLimit} (
  axis text collate "C",
  group_name text collate "C",
  tokens double precision,
  counted_at timestamptz,
  leased bigint[] not null,
  primary key (axis, group_name)
) with (fillfactor = 10)`,
  ]
}

/**
 * Indexes the queue by group, tenant and contract. Constant defaults do not rewrite the table. Existing rows keep them:
 * they are in the default group, share the turn of rows without a tenant, and are candidates for every contract.
 */
export function groupColumns({ schema }: Names, axis: AxisNames): readonly string[] {
  const index = (name: string, definition: string): string =>
    `create index ${axis.index(name)} on ${axis.queue} ${definition}`
  return [
    `alter table ${axis.queue} add column group_name text collate "C" not null default '',
  add column tenant text collate "C", add column contract text collate "C" not null default ''`,
    `drop index ${schema}.${axis.index('queue_due')}, ${schema}.${axis.index('queue_lane_due')}`,
    index('queue_due', '(group_name, due_at) where due_at is not null and lane is null'),
    index('queue_lane_due', `(group_name, due_at) where due_at is not null and ${hasLane}`),
    index('queue_ready', '(group_name, (seq + 0)) where due_at is null and lane is null'),
    index('queue_tenant', '(group_name, tenant, (seq + 0)) where due_at is null and tenant is not null'),
    // The expression keeps searches by contract and searches by lane from using each other's index.
    index('queue_contract', `(contract, (lane || '')) where lane || '' is not null`),
  ]
}

/** Returns a requeued dead letter to its group. It is a trigger because packages of version 2 requeue with their own SQL. */
export function requeueTrigger(axis: AxisNames): readonly string[] {
  return [
    `create or replace function ${axis.fn('restore_group')}() returns trigger
${leasingSettings}
as $litebus$
begin
  update ${axis.queue} q set group_name = ${groupIn('m.metadata')},
    contract = case when q.lane is null then '' else ${contractPrefix('m.contract_name')} end
  from ${axis.message} m where q.seq = old.seq and m.seq = old.seq;
  return null;
end $litebus$`,
    `create trigger restore_group after delete on ${axis.dead} for each row execute function ${axis.fn('restore_group')}()`,
  ]
}
