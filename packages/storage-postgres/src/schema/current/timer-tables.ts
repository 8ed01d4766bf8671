import { grantLike } from '../grants.ts'
import type { Names } from '../names.ts'

/** What version 4 records about timers and schedules. */
export function timerRecords(names: Names): readonly string[] {
  const { timer, timerFiring, timerCall, schedule } = names
  return [
    `alter table ${timer} add column set_at timestamptz, add column firing_id uuid`,
    `alter table ${schedule} add column checked_at timestamptz`,
    `drop index ${names.schema}.${names.index('timer_due')}`,
    `create index ${names.index('timer_due')} on ${timer} (due_at, set_at nulls first) where fired_at is null`,
    // The first handler deletes the row, and a cancel marks it. Its lock decides between them.
    `create table ${timerFiring} (
  id uuid primary key,
  fired_at timestamptz not null,
  is_cancelled boolean not null default false
) with (autovacuum_vacuum_scale_factor = 0.02)`,
    `create index ${names.index('timer_firing_age')} on ${timerFiring} (fired_at)`,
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
