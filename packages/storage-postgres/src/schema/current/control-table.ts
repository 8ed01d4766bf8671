import type { Names } from '../names.ts'

/** Pauses and resumes. The last row of a group is its state; the empty group name stands for the whole service. */
export function controlTable(names: Names): readonly string[] {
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
