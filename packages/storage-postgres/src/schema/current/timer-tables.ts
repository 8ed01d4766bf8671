import type { Names } from '../names.ts'

/** Timers and schedules. A fired timer keeps its row without a message, so that a cancel can report it. */
export function timerTables(names: Names): readonly string[] {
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
