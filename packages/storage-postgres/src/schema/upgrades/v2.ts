import type { AxisNames, Names } from '../../sql/names.ts'
import { grantLike } from '../grants.ts'
import type { Migration } from '../migration.ts'

/** The upgrade to version 2. */
export const version2: Migration = {
  version: 2,
  marker: ['column', 'outbox_queue.losses'],
  name: 'lost leases, owners that are gone, texts of errors, and what redrives did',
  relations: 'owner|redrive',
  functions: '(inbox|outbox)_check_server',
  statements: (names) => [
    ...migrationColumns(names),
    ...ownerTable(names),
    grantLike(names.sleeper, names.owner),
    ...redriveTable(names),
    ...[names.inbox, names.outbox].flatMap(lossColumns),
  ],
  formerSignatures: ({ inbox, outbox }) =>
    [inbox, outbox].map(
      (axis) => `${axis.fn('settle_failed')}(bigint[], bigint[], text, double precision[], text[], text[])`,
    ),
}

/** Adds a column to the migration table: the oldest version whose package can work with the schema. */
function migrationColumns(names: Names): readonly string[] {
  return [`alter table ${names.migration} add column oldest integer`]
}

/**
 * Lease owners that have a dedicated connection, with the advisory lock that it holds. Unlogged: after a server crash
 * the table is empty, and leases expire normally.
 */
function ownerTable(names: Names): readonly string[] {
  return [
    `create unlogged table ${names.owner} (
  session bigint not null,
  missed_at timestamptz,
  owner text collate "C" not null,
  primary key (owner, session)
) with (fillfactor = 50)`,
  ]
}

/** Replaces the `suspect` flag, which isolated a message after one lost lease, with a count of consecutive losses. */
function lossColumns({ queue }: AxisNames): readonly string[] {
  return [
    `alter table ${queue} add column losses integer not null default 0`,
    // Existing suspects stay suspects.
    `update ${queue} set losses = 2 where suspect`,
    `alter table ${queue} drop column suspect`,
  ]
}

/** One row per step of each redriven dead letter. Only roles that redrive need privileges on it. */
function redriveTable(names: Names): readonly string[] {
  return [
    `create table ${names.redrive} (
  id bigint generated always as identity primary key,
  at timestamptz not null,
  redrive_id text not null,
  place text not null,
  letter_id text not null,
  message_id text not null,
  group_id text not null,
  step text not null,
  outcome text,
  target text,
  approver text not null,
  reason text not null
)`,
    `create index ${names.index('redrive_message')} on ${names.redrive} (place, message_id)`,
    `create index ${names.index('redrive_group')} on ${names.redrive} (place, group_id, redrive_id) where step = 'settled'`,
    `create index ${names.index('redrive_id')} on ${names.redrive} (redrive_id, id)`,
  ]
}
