import type { Names } from '../../sql/names.ts'
import { grantOnSteps, grantToWorkers, grantToWriters } from '../grants.ts'
import type { Migration } from '../migration.ts'

/** The upgrade to version 6. */
export const version6: Migration = {
  version: 6,
  marker: ['trigger', 'sleeper.inbox_set_sought'],
  name: 'least rights, instances of sagas, and versions of results',
  // `sleep` wrote its table as the owner before. A movable store is used only by its owner.
  afterFunctions: (names) =>
    names.isMovable ? [] : [grantToWorkers(names, names.sleeper), grantToWriters(names)],
  statements: (names) => [
    ...[names.inbox, names.outbox].map(({ done }) =>
      addColumns(done, [
        'result_version integer',
        'due_at timestamptz',
        'attempts integer',
        'run_ms integer',
      ]),
    ),
    ...[names.inbox.done, names.action].map((table) => addColumns(table, ['rerun_id uuid'])),
    addColumns(names.timerCall, ['rerun_position bigint']),
    addColumns(
      names.history,
      ['timed', 'wait_ms', 'run_ms', 'attempts', 'max_run_ms'].map(
        (name) => `${name} bigint not null default 0`,
      ),
    ),
    addColumns(names.inbox.message, ['has_steps boolean']),
    ...(names.isMovable ? [] : [grantOnSteps(names)]),
  ],
  tables: (names) => ({ inbox_step: stepTable(names) }),
  relations: 'inbox_step',
  formerSignatures: (names) => [
    ...[names.inbox, names.outbox].flatMap((axis) => [
      `${axis.fn('settle_succeeded')}(bigint[], bigint[], text)`,
      `${axis.fn('complete')}(bigint[], bigint[], text, boolean)`,
    ]),
    `${names.fn('timer_change')}(text, text, text, uuid, boolean, uuid[], timestamptz, uuid, text, bytea, timestamptz, boolean, text, bigint, boolean, text, timestamptz)`,
  ],
  isAdditive: true,
  functions:
    '(inbox|outbox)_(set_sought|claim)|saga_all_unkeyed|enqueue_jsonb|inbox_(save_step|cancel_children|(drop|reset|move|cancel|reopen)_steps)',
}

function stepTable({ step }: Names): readonly string[] {
  return [
    `create table if not exists ${step} (
  id uuid,
  started_at timestamptz not null,
  ended_at timestamptz,
  due_at timestamptz,
  position integer not null,
  has_failures boolean,
  kind text not null,
  name text collate "C",
  children uuid[],
  value text,
  primary key (id, name)
)`,
    `alter table ${step} alter column value set statistics 0`,
  ]
}

function addColumns(table: string, columns: readonly string[]): string {
  return `alter table ${table} ${columns.map((column) => `add column if not exists ${column}`).join(', ')}`
}
