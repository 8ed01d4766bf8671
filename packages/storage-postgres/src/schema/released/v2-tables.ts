import type { AxisNames, Names } from '../names.ts'

/** Adds a column to the migration table: the oldest version whose package can work with the schema. */
export function migrationColumns(names: Names): readonly string[] {
  return [`alter table ${names.migration} add column oldest integer`]
}

/**
 * Lease owners that have a dedicated connection, with the advisory lock that it holds. Unlogged: after a server crash
 * the table is empty, and leases expire normally.
 */
export function ownerTable(names: Names): readonly string[] {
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
export function lossColumns({ queue }: AxisNames): readonly string[] {
  return [
    `alter table ${queue} add column losses integer not null default 0`,
    // Existing suspects stay suspects.
    `update ${queue} set losses = 2 where suspect`,
    `alter table ${queue} drop column suspect`,
  ]
}

/** One row per step of each redriven dead letter. Only roles that redrive need privileges on it. */
export function redriveTable(names: Names): readonly string[] {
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
