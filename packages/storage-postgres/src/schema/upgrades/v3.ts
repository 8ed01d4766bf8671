import { literal, type AxisNames, type Names } from '../../sql/names.ts'
import { grantLike } from '../grants.ts'
import type { Migration } from '../migration.ts'

/** The upgrade to version 3. */
export const version3: Migration = {
  version: 3,
  marker: ['column', 'owner.server_started_at'],
  name: 'services, handler groups, limits and fenced ordering keys',
  isAdditive: true,
  relations: 'timer|schedule|service|subscription|instance|control|group_limit',
  functions: '(inbox|outbox)_(restore_group|lease_shares|allowance|admit|charge|may_be_due|complete)',
  statements: (names) => [
    lockAlteredTables(names),
    ownerColumns(names),
    ...sharedGroupTables(names),
    grantLike(names.sleeper, names.groupLimit),
    ...[names.inbox, names.outbox].flatMap((axis) => [
      ...groupColumns(names, axis),
      createSearchIndexes(axis),
    ]),
    instanceTable(names),
    ...controlTable(names),
    ...serviceTables(names),
    ...timerTables(names),
    ...[names.instance, names.control, names.service, names.subscription, names.timer, names.schedule].map(
      (table) => grantLike(names.sleeper, table),
    ),
  ],
  formerSignatures: ({ inbox, outbox }) =>
    [inbox, outbox].flatMap((axis) => [
      `${axis.fn('lease_ready')}(bigint, bigint, integer, integer, text, double precision, integer, boolean, boolean, boolean, text[], text[])`,
      `${axis.fn('lease_lanes')}(text, integer, integer, integer, text, double precision, integer, text, text[], text[], text[])`,
      `${axis.fn('lease_suspect')}(bigint, text[], text, double precision, integer, text, text[], text[])`,
      `${axis.fn('sweep')}(bigint, bigint, bigint, bigint, bigint, text[], text[])`,
      `${axis.fn('sleep')}(text, double precision, text[], text[])`,
    ]),
}

/**
 * Locks all tables that the migration alters, or none. Running instances lock them in any order, so waiting for one while
 * holding another could deadlock. Each attempt waits longer, and the instances continue in between.
 */
function lockAlteredTables({ owner, sleeper, inbox, outbox }: Names): string {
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
function sharedGroupTables(names: Names): readonly string[] {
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
function groupColumns({ schema }: Names, axis: AxisNames): readonly string[] {
  const index = (name: string, definition: string): string =>
    `create index ${axis.index(name)} on ${axis.queue} ${definition}`
  return [
    `alter table ${axis.queue} add column group_name text collate "C" not null default '',
  add column tenant text collate "C", add column contract text collate "C" not null default ''`,
    `drop index ${schema}.${axis.index('queue_due')}, ${schema}.${axis.index('queue_lane_due')}`,
    index('queue_due', '(group_name, due_at) where due_at is not null and lane is null'),
    index('queue_lane_due', '(group_name, due_at) where due_at is not null and (lane is null) is false'),
    index('queue_ready', '(group_name, (seq + 0)) where due_at is null and lane is null'),
    index('queue_tenant', '(group_name, tenant, (seq + 0)) where due_at is null and tenant is not null'),
    // The expression keeps searches by contract and searches by lane from using each other's index.
    index('queue_contract', `(contract, (lane || '')) where lane || '' is not null`),
  ]
}

/**
 * Creates the search indexes. A migration blocks writes while it builds an index, so it leaves tables of 64 MiB or more to
 * `create index concurrently`.
 */
function createSearchIndexes(axis: AxisNames): string {
  const byId = (index: string, field: string, part: string): string =>
    `create index ${axis.index(index)} on ${axis.message} ((left(split_part(split_part(metadata collate "C", '"${field}":"', ${part}), '"', 1), 100)), seq) where strpos(metadata, '"${field}":"') > 0;`
  const indexes = [
    `create index ${axis.index('by_key')} on ${axis.message} (ordering_key, seq) where ordering_key is not null;`,
    byId('by_correlation', 'correlationId', '2'),
    byId('by_causation', 'causationId', '2'),
    ...(axis.axis === 'inbox' ? [byId('by_source', 'sourceId', '-1')] : []),
  ]
  return `do $litebus$ begin
  if pg_catalog.pg_table_size(${literal(axis.message)}) < 67108864 then
    ${indexes.join('\n    ')}
  end if;
end $litebus$`
}

/** How long an owner's lock may be missing, and the run of the server in which it registered. */
function ownerColumns({ owner }: Names): string {
  return `alter table ${owner} add column timeout interval, add column server_started_at timestamptz`
}

/** The running buses. Each renews its own row, and deletes expired ones. */
function instanceTable({ instance }: Names): string {
  return `create table ${instance} (
  id uuid primary key,
  profile json not null,
  role_name text not null default current_user,
  seen_at timestamptz not null default clock_timestamp(),
  expires_at timestamptz not null
)`
}

/** Pauses and resumes. The last row of a group is its state; the empty group name stands for the whole service. */
function controlTable(names: Names): readonly string[] {
  return [
    `create table ${names.control} (
  id bigint primary key,
  at timestamptz not null default clock_timestamp(),
  group_name text collate "C" not null,
  state text not null,
  actor text not null,
  reason text not null
)`,
    `create index ${names.index('control_group')} on ${names.control} (group_name, id)`,
  ]
}

/** The service that owns the installation, in at most one row, and the contracts that its handler groups get. */
function serviceTables({ service, subscription }: Names): readonly string[] {
  return [
    `create table ${service} (
  is_owner boolean primary key default true check (is_owner),
  name text not null
)`,
    `create table ${subscription} (
  contract_name text collate "C",
  group_name text collate "C",
  moved_from text,
  added_at timestamptz not null default now(),
  primary key (contract_name, group_name)
)`,
  ]
}

/** Timers and schedules. A fired timer keeps its row without a message, so that a cancel can report it. */
function timerTables(names: Names): readonly string[] {
  return [
    `create table ${names.timer} (
  due_at timestamptz not null,
  fired_at timestamptz,
  tenant text collate "C",
  contract_name text collate "C",
  key text collate "C",
  message text,
  body bytea,
  primary key (key, contract_name, tenant)
) with (autovacuum_vacuum_scale_factor = 0.02)`,
    `create index ${names.index('timer_due')} on ${names.timer} (due_at) where fired_at is null`,
    `create index ${names.index('timer_fired')} on ${names.timer} (fired_at) where fired_at is not null`,
    `create table ${names.schedule} (
  name text collate "C",
  expression text collate "C",
  next_at timestamptz not null,
  last_at timestamptz,
  primary key (name, expression)
)`,
  ]
}
