import type { Names } from '../../sql/names.ts'
import { isMergeable, isPending, share } from '../current/timer-tables.ts'
import type { Migration } from '../migration.ts'

/** The upgrade to version 8. */
export const version8: Migration = {
  version: 8,
  marker: ['column', 'inbox_queue.lifetime'],
  name: 'cancellations and revisions of workflows',
  statements: (names) => [
    `alter table ${names.inbox.message} add column if not exists closed_signals jsonb`,
    `alter table ${names.inbox.queue} add column if not exists lifetime jsonb`,
    `alter table ${names.step} add column if not exists must_finish boolean, add column if not exists lifetime jsonb,
  add column if not exists value_version integer`,
    ...writerColumns(names),
  ],
  formerSignatures: (names) => [
    ...[names.inbox, names.outbox].map(
      (axis) =>
        `${axis.fn('lease')}(text, text[], text[], jsonb, jsonb, text, text, double precision, integer, integer, integer, bigint, bigint, boolean, bigint[], text, bigint, integer, jsonb, text[], bigint[], integer, boolean, boolean)`,
    ),
    `${names.inbox.fn('apply_wake_ups')}(text)`,
    `${names.fn('timer_merge')}()`,
    `${names.inbox.fn('save_step')}(bigint, bigint, text, uuid, text, text, integer, timestamptz, timestamptz, timestamptz, uuid[], boolean, text, text, integer, text, text[], integer, jsonb, text)`,
    `${names.inbox.fn('cancel_children')}(uuid, boolean, text)`,
    `${names.inbox.fn('signal')}(uuid, text, text, text, text, text, integer, bigint)`,
  ],
  isAdditive: true,
  functions: 'inbox_(open_job|keep_lifetime|end_stopping)|timer_(fronts|set_writer)',
}

/** Lets scans of timers and wake-ups skip dead index entries. No row is rewritten. */
function writerColumns(names: Names): readonly string[] {
  const { timer, wakeUp } = names
  return [
    `alter table ${timer} add column if not exists written_by bigint`,
    `create index if not exists ${names.index('timer_written')} on ${timer} (written_by) where ${isPending} and written_by is not null`,
    `drop index if exists ${names.schema}.${names.index('timer_merging')}`,
    `create index ${names.index('timer_merging')} on ${timer} (${share}, due_at) where ${isMergeable}`,
    `alter table ${wakeUp} add column if not exists written_by bigint not null default 0`,
    `alter table ${wakeUp} alter column written_by set default pg_current_xact_id()::text::bigint`,
    `create index if not exists ${names.inbox.index('wake_up_written')} on ${wakeUp} ((group_name || ''), written_by)`,
  ]
}
