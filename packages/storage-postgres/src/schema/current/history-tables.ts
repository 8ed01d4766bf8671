import { grantLike } from '../grants.ts'
import type { AxisNames, Names } from '../names.ts'
import { leasingSettings } from './function-parts.ts'
import { groupOf } from './message-columns.ts'

/** What version 4 records for operators. Nothing here is written when a message is sent or handled. */
export function historyTables(names: Names): readonly string[] {
  const { action, history, historyMark } = names
  return [
    ...[names.inbox, names.outbox].flatMap(formerLetters),
    `alter table ${names.schedule} add column requested_at timestamptz, add column outcome json`,
    `create table ${action} (
  at timestamptz not null default clock_timestamp(),
  id uuid not null default gen_random_uuid(),
  action text not null,
  axis text not null,
  actor text not null,
  reason text not null,
  subject text not null,
  message_ids uuid[] not null,
  primary key (at, id)
)`,
    `create index ${names.index('action_message')} on ${action} using gin (message_ids)`,
    `create table ${history} (
  axis text collate "C",
  minute timestamptz,
  group_name text collate "C",
  succeeded bigint not null default 0,
  dead_lettered bigint not null default 0,
  backlog bigint not null default 0,
  oldest_age_ms bigint not null default 0,
  primary key (axis, minute, group_name)
)`,
    `create table ${historyMark} (
  axis text collate "C" primary key,
  counted_until timestamptz not null,
  sampled_minute timestamptz
)`,
    ...[action, history, historyMark].map((table) => grantLike(names.control, table)),
  ]
}

/** A trigger keeps them, so that the redrives and purges of released packages do too. */
function formerLetters(names: AxisNames): readonly string[] {
  const { failure, message, dead } = names
  return [
    `alter table ${message} add column original_body bytea`,
    `create table ${failure} (
  removed_at timestamptz not null default clock_timestamp(),
  seq bigint not null,
  ended_at timestamptz not null,
  id uuid not null,
  contract_name text collate "C" not null,
  group_name text collate "C" not null,
  code text collate "C" not null,
  failures jsonb not null,
  primary key (removed_at, seq)
)`,
    `create index ${names.index('failure_id')} on ${failure} (id)`,
    grantLike(dead, failure),
    // Before the delete, since a purge deletes the message in the same statement.
    `create function ${names.fn('keep_failure')}() returns trigger
${leasingSettings} security definer set search_path = pg_catalog, pg_temp
as $litebus$
begin
  insert into ${failure} (seq, ended_at, id, contract_name, group_name, code, failures)
  select old.seq, old.ended_at, m.id, m.contract_name, ${groupOf('m')}, old.code, old.failures
  from ${message} m where m.seq = old.seq;
  return old;
end $litebus$`,
    `create trigger keep_failure before delete on ${dead} for each row execute function ${names.fn('keep_failure')}()`,
  ]
}

/** Deletes the error texts of the former dead letters of some messages, since these can quote the payload. */
export function forgetErrorTexts({ failure }: AxisNames, ids: string): string {
  return `update ${failure} f set failures = (
    select coalesce(jsonb_agg(e.value - 'm'), '[]') from jsonb_array_elements(f.failures) e) where f.id = any (${ids})`
}
