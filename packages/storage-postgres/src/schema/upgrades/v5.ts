import { literal, type AxisNames, type Names } from '../../sql/names.ts'
import type { Columns } from '../current/content-statistics.ts'
import { grantLike, grantToReaders } from '../grants.ts'
import type { Migration } from '../migration.ts'
import { stopSampling } from './stop-sampling.ts'

/** The upgrade to version 5. */
export const version5: Migration = {
  version: 5,
  marker: ['column', 'outbox_queue.turn_runs'],
  name: 'turns of ordering keys, a bound on identity locks, and reports of all jobs of sagas',
  isAdditive: true,
  relations: 'chore|limit_change|partition|partition_tenant',
  functions:
    'enqueue|litebus_enqueue|partition_enter|(inbox|outbox)_json_members|saga_(await_job|defer_report)|timer_(forecast|trigger|merge|merge_key|unblock)',
  statements: (names) => [
    ...[names.inbox, names.outbox].flatMap((axis) => [
      `alter table ${axis.queue} add column turn_runs smallint, add column extra_runs integer, add column aborted_runs integer`,
      createFailureIndex(axis),
    ]),
    // Before the indexes of triggers, which it would rebuild.
    ...stopSampling(names, contentColumns(names)),
    ...actionColumns(names),
    ...triggerColumns(names),
    `alter table ${names.inbox.queue} add column is_awaited boolean`,
    `update ${names.inbox.queue} q set is_awaited = true
  where q.seq = any (array(select a.seq from ${names.inbox.message} a where a.id = any (array(select j.id from ${names.sagaJob} j))))`,
    ...limitChangeTable(names),
    `alter table ${names.streamNote} add column actor text, add column reason text`,
    ...choreTable(names),
    ...partitionTables(names),
  ],
  formerSignatures: (names) => [
    ...[names.inbox, names.outbox].flatMap((axis) => [
      `${axis.fn('lease')}(text, text[], text[], jsonb, jsonb, text, text, double precision, integer, integer, integer, bigint, bigint, boolean, bigint[], text, bigint, integer, jsonb, text[], bigint[])`,
      `${axis.fn('tenant_front')}(text, text[], text[], jsonb, jsonb, integer, text[], bigint[], bigint[], timestamptz, timestamptz, text[], integer, jsonb)`,
    ]),
    `${names.fn('timer_change')}(text, text, text, uuid, boolean, uuid[], timestamptz, uuid, text, bytea, timestamptz, boolean, text, bigint)`,
    `${names.fn('timer_start')}(uuid[])`,
  ],
  afterFunctions: (names) => [grantToReaders(names), resumeUniqueJobs(names.inbox)],
}

/** Unblocks the keys of unique jobs that have a dead letter. */
function resumeUniqueJobs(inbox: AxisNames): string {
  return `with freed as (update ${inbox.dead} x set blocks = false where x.blocks and strpos(x.lane, 'unique:') > 0
  and exists (select from ${inbox.message} m, ${inbox.fn('json_members')}(m.metadata) members,
      concat('"unique:', m.contract_name, ':', substr(members ->> 'topic', 2)) readable
    where m.seq = x.seq and starts_with(m.ordering_key, 'unique:')
      and (to_json(m.ordering_key)::text = readable collate "C" or (octet_length(readable) > 514 and length(m.ordering_key) = 43))) returning x.lane)
update ${inbox.queue} q set is_anchor = true, is_asleep = false, queued_at = case when q.is_asleep then clock_timestamp() else q.queued_at end
where q.seq in (select min(w.seq) from ${inbox.queue} w join freed using (lane) group by lane)`
}

/** Creates the index of failures, unless it would block a table of 64 MB or more. */
function createFailureIndex(axis: AxisNames): string {
  return `do $litebus$ begin
  if pg_catalog.pg_table_size(${literal(axis.dead)}) < 67108864 then
    create index ${axis.index('by_failure')} on ${axis.dead} (seq) where code <> 'CANCELLED_BY_OPERATOR';
  end if;
end $litebus$`
}

/** The columns that had content in version 5. */
function contentColumns(names: Names): Columns {
  const { inbox, outbox, timer, saga } = names
  const of = (table: string, ...columns: string[]): [string, string][] =>
    columns.map((column) => [table, column])
  return [
    ...[inbox, outbox].flatMap(({ message, queue, dead, failure, done }) => [
      ...of(message, 'body', 'original_body', 'body_digest', 'metadata', 'trace'),
      ...[queue, dead, failure].flatMap((table) => of(table, 'failures')),
      ...of(done, 'result'),
    ]),
    ...of(inbox.queue, 'progress'),
    ...of(timer, 'message', 'body'),
    ...of(saga, 'body'),
  ]
}

/** Lets the audit join the batches of an action, and keep the trail of an erasure. */
function actionColumns(names: Names): readonly string[] {
  return [
    `alter table ${names.action} add column erasure text, add column trail uuid[]`,
    `create index ${names.index('action_batches')} on ${names.action} (id, at)`,
  ]
}

/** Adds the columns of triggers, and of series that skip overlaps. */
function triggerColumns(names: Names): readonly string[] {
  const share = `(case when starts_with(coalesce(trigger_key, key), 'uniqueKey:') then contract_name || case when strpos(message, '"priority":"high"') > 0 then ' high'
    when strpos(message, '"priority":"low"') > 0 then ' low' else '' end else '' end)`
  return [
    `alter table ${names.timer} add column trigger_key text collate "C", add column joins_id uuid, add column is_job boolean,
      add column skips_overlap boolean, add column tick_ids uuid[]`,
    `create index ${names.index('timer_triggers')} on ${names.timer} (trigger_key, contract_name, tenant, set_at) where trigger_key is not null and message is not null`,
    `create index ${names.index('timer_merging')} on ${names.timer} (${share}, trigger_key, contract_name, tenant) where trigger_key is not null and body is not null`,
    `create index ${names.index('timer_shares')} on ${names.timer} (${share}, due_at, set_at nulls first) where (fired_at is null or fired_at = 'infinity'::timestamptz) and trigger_key is null`,
    `alter table ${names.timerFiring} add column timer_name text[] collate "C"`,
  ]
}

/** The limits that operators set at run time. Whoever may read or write pauses may do the same with these. */
function limitChangeTable(names: Names): readonly string[] {
  return [
    `create table ${names.limitChange} (
  id bigint primary key,
  at timestamptz not null default clock_timestamp(),
  group_name text collate "C" not null,
  override jsonb,
  actor text not null,
  reason text not null
)`,
    `create index ${names.index('limit_change_group')} on ${names.limitChange} (group_name, id)`,
    grantLike(names.control, names.limitChange),
  ]
}

/** Who does each piece of periodic work. Unlogged: after a crash, the first instance that asks does it again. */
function choreTable(names: Names): readonly string[] {
  return [
    `create unlogged table ${names.chore} (
  id text collate "C" primary key,
  holder text not null,
  started_at timestamptz not null,
  held_until timestamptz not null,
  result json,
  result_at timestamptz
) with (fillfactor = 50)`,
    grantLike(names.sleeper, names.chore),
  ]
}

/**
 * The record of a partition; empty in a single store. A tenant is not unique, since its first transactions
 * would then wait for each other. Each of those adds a row instead.
 */
function partitionTables(names: Names): readonly string[] {
  const { partition, partitionTenant, inbox, outbox } = names
  return [
    `create table ${partition} (
  is_only boolean primary key default true check (is_only),
  name text not null,
  home text not null,
  partitions text[] not null,
  vacant text[] not null default '{}'
)`,
    `create table ${partitionTenant} (
  recorded_at timestamptz not null default clock_timestamp(),
  id uuid not null default gen_random_uuid(),
  tenant text collate "C" not null,
  primary key (tenant, id)
)`,
    `create index ${names.index('partition_tenant_age')} on ${partitionTenant} (recorded_at)`,
    // The schema check of every role reads it.
    grantLike(names.migration, partition),
    grantLike(names.sleeper, partition),
    ...[inbox, outbox].map(({ message }) => grantLike(message, partitionTenant)),
  ]
}
