import { grantLike } from '../grants.ts'
import type { Names } from '../names.ts'

/** The `fired_at` of a recurring timer. Packages of version 3 neither fire nor delete such a row, so they cannot end its series. */
export const recurring = "'infinity'::timestamptz"
/** The condition for timers that will fire. */
export const isPending: string = `(fired_at is null or fired_at = ${recurring})`

/** Names a timer in its firings, if it can have several at once. */
export function ownerOf(key: string, contract: string, tenant: string): string {
  return `sha256(convert_to(json_build_array(${key}, ${contract}, ${tenant})::text, 'UTF8'))`
}

/** What version 4 records about timers and schedules. */
export function timerRecords(names: Names): readonly string[] {
  const { timer, timerFiring, timerCall, schedule } = names
  return [
    `alter table ${timer} add column set_at timestamptz, add column firing_id uuid, add column deadline_at timestamptz,
  add column is_unique boolean not null default false, add column recurrence text, add column tick_ms bigint, add column message_id uuid`,
    `alter table ${schedule} add column checked_at timestamptz`,
    `drop index ${names.schema}.${names.index('timer_due')}`,
    `create index ${names.index('timer_due')} on ${timer} (due_at, set_at nulls first) where ${isPending}`,
    `create index ${names.index('timer_message')} on ${timer} (message_id) where fired_at is null`,
    // The first handler deletes the row, and a cancel marks it. Its lock decides between them.
    `create table ${timerFiring} (
  id uuid primary key,
  fired_at timestamptz not null,
  is_cancelled boolean not null default false,
  owner bytea,
  row_ids uuid[]
) with (autovacuum_vacuum_scale_factor = 0.02)`,
    `create index ${names.index('timer_firing_age')} on ${timerFiring} (fired_at)`,
    `create index ${names.index('timer_firing_owner')} on ${timerFiring} (owner) where owner is not null`,
    `create table ${timerCall} (
  id uuid primary key,
  called_at timestamptz not null,
  message_id uuid,
  outcome text
)`,
    `create index ${names.index('timer_call_age')} on ${timerCall} (called_at)`,
    ...[timerFiring, timerCall].map((table) => grantLike(timer, table)),
  ]
}
