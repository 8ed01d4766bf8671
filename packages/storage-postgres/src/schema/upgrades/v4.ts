import type { AxisNames, Names } from '../../sql/names.ts'
import { grantLike } from '../grants.ts'
import type { Migration } from '../migration.ts'

/** The upgrade to version 4. */
export const version4: Migration = {
  version: 4,
  marker: ['column', 'timer.firing_id'],
  name: 'the line of ready work, timers and message identity',
  isAdditive: true,
  relations:
    'timer_(firing|call)|saga|saga_job|lineage|stream_note|replay|citus_marker|action|history|history_mark|(inbox|outbox)_(failure|tenant)',
  functions:
    'inbox_announce_failure|saga_(lock|save|report|unkeyed)|citus_(mark|prepare)|timer_(await|change|serialize|start)|(inbox|outbox)_(wake_key|keep_failure|lease|fair_front|find_tenants|tenant_front|end_leases|sweep_line|repair)',
  statements: (names) => [...[names.inbox, names.outbox].flatMap(lineTables), ...featureTables(names)],
}

const lineTables = (axis: AxisNames): readonly string[] => [
  `alter table ${axis.queue} add column queued_at timestamptz, add column behind_seq bigint,
  add column is_asleep boolean not null default false, add column is_anchor boolean not null default false,
  add column keeps_turn boolean not null default false, add column line_tenant text collate "C",
  add column priority smallint not null default 0`,
  `alter table ${axis.queue} alter column queued_at set default clock_timestamp()`,
  `create index ${axis.index('queue_line')} on ${axis.queue} (group_name, priority, (coalesce(greatest(queued_at, case when not keeps_turn then due_at end), to_timestamp(seq::double precision / 1000000))), seq) where not is_asleep`,
  `create index ${axis.index('queue_turns')} on ${axis.queue} ((group_name || ''), priority, (coalesce(tenant, line_tenant)), (coalesce(greatest(queued_at, case when not keeps_turn then due_at end), to_timestamp(seq::double precision / 1000000))), seq)
  where not is_asleep and (coalesce(tenant, line_tenant)) is not null`,
  `alter table ${axis.message} add column group_name text, add column correlation_id text, add column causation_id text, add column source_id text, add column priority smallint`,
  `create table ${axis.tenant} (
  counted_at timestamptz not null,
  tokens double precision,
  refill_seconds double precision not null,
  group_name text collate "C",
  tenant text collate "C",
  leased bigint[] not null,
  primary key (group_name, tenant)
) with (fillfactor = 50)`,
  grantLike(axis.lane, axis.tenant),
]

const featureTables = (names: Names): readonly string[] => [
  `alter table ${names.sleeper} add column statistics json`,
  `alter table ${names.timer} add column set_at timestamptz, add column firing_id uuid, add column deadline_at timestamptz,
  add column is_unique boolean not null default false, add column recurrence text, add column tick_ms bigint, add column message_id uuid`,
  `alter table ${names.schedule} add column checked_at timestamptz`,
  `drop index ${names.schema}.${names.index('timer_due')}`,
  `create index ${names.index('timer_due')} on ${names.timer} (due_at, set_at nulls first) where (fired_at is null or fired_at = 'infinity'::timestamptz)`,
  `create index ${names.index('timer_message')} on ${names.timer} (message_id) where fired_at is null`,
  `create table ${names.timerFiring} (
  id uuid primary key,
  fired_at timestamptz not null,
  is_cancelled boolean not null default false,
  owner bytea,
  row_ids uuid[]
) with (autovacuum_vacuum_scale_factor = 0.02)`,
  `create index ${names.index('timer_firing_age')} on ${names.timerFiring} (fired_at)`,
  `create index ${names.index('timer_firing_owner')} on ${names.timerFiring} (owner) where owner is not null`,
  `create table ${names.timerCall} (
  id uuid primary key,
  called_at timestamptz not null,
  message_id uuid,
  outcome text
)`,
  `create index ${names.index('timer_call_age')} on ${names.timerCall} (called_at)`,
  grantLike(names.timer, names.timerFiring),
  grantLike(names.timer, names.timerCall),
  `alter table ${names.inbox.message} add column original_body bytea`,
  `create table ${names.inbox.failure} (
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
  `create index ${names.inbox.index('failure_id')} on ${names.inbox.failure} (id)`,
  grantLike(names.inbox.dead, names.inbox.failure),
  `alter table ${names.outbox.message} add column original_body bytea`,
  `create table ${names.outbox.failure} (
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
  `create index ${names.outbox.index('failure_id')} on ${names.outbox.failure} (id)`,
  grantLike(names.outbox.dead, names.outbox.failure),
  `alter table ${names.schedule} add column requested_at timestamptz, add column outcome json`,
  `create table ${names.action} (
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
  `create index ${names.index('action_message')} on ${names.action} using gin (message_ids)`,
  `create table ${names.history} (
  axis text collate "C",
  minute timestamptz,
  group_name text collate "C",
  succeeded bigint not null default 0,
  dead_lettered bigint not null default 0,
  backlog bigint not null default 0,
  oldest_age_ms bigint not null default 0,
  primary key (axis, minute, group_name)
)`,
  `create table ${names.historyMark} (
  axis text collate "C" primary key,
  counted_until timestamptz not null,
  sampled_minute timestamptz
)`,
  grantLike(names.control, names.action),
  grantLike(names.control, names.history),
  grantLike(names.control, names.historyMark),
  `create table ${names.lineage} (
  contract_name text collate "C",
  group_name text collate "C",
  lineage text not null,
  primary key (contract_name, group_name)
)`,
  grantLike(names.subscription, names.lineage),
  `alter table ${names.inbox.queue} add column progress text`,
  `alter table ${names.inbox.done} add column result text, add column moved_to uuid, add column is_cancelled boolean`,
  `alter table ${names.outbox.done} add column result text, add column moved_to uuid, add column is_cancelled boolean`,
  `create table ${names.saga} (
  id uuid not null,
  ended_at timestamptz,
  version integer not null,
  key text not null,
  saga text not null,
  tenant text not null,
  status text not null,
  correlation_id text not null,
  progress json not null,
  body bytea,
  primary key (key, saga, tenant)
) with (fillfactor = 70, autovacuum_vacuum_scale_factor = 0.02)`,
  `create index ${names.index('saga_status')} on ${names.saga} (status, id)`,
  `create index ${names.index('saga_ended')} on ${names.saga} (saga, ended_at) where ended_at is not null`,
  `create table ${names.sagaJob} (
  id uuid primary key,
  sent_id uuid not null,
  instance_id uuid not null,
  ordering_key text not null,
  saga text not null,
  tenant text not null
) with (autovacuum_vacuum_scale_factor = 0.02)`,
  `create index ${names.index('saga_job_instance')} on ${names.sagaJob} (instance_id)`,
  grantLike(names.timer, names.saga),
  grantLike(names.timer, names.sagaJob),
  `alter table ${names.inbox.queue} add column was_released boolean`,
  `alter table ${names.outbox.queue} add column was_released boolean`,
  `create table ${names.streamNote} (
  stream text collate "C",
  fact text collate "C",
  value bigint not null,
  noted_at timestamptz not null default clock_timestamp(),
  primary key (stream, fact)
)`,
  grantLike(names.subscription, names.streamNote),
  `create table ${names.replay} (
  id uuid primary key,
  at timestamptz not null default clock_timestamp(),
  last_seq bigint not null default 0,
  end_seq bigint not null,
  queued bigint not null default 0,
  blocked bigint not null default 0,
  deleted bigint not null default 0,
  pending bigint[] not null default '{}',
  actor text not null,
  reason text not null,
  filter json not null
)`,
  grantLike(names.control, names.replay),
  `create table ${names.citusMarker} (id integer primary key)`,
  grantLike(names.sleeper, names.citusMarker),
]
