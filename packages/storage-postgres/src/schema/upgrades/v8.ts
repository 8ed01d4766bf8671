import type { Migration } from '../migration.ts'

/** The upgrade to version 8. */
export const version8: Migration = {
  version: 8,
  marker: ['column', 'inbox_queue.lifetime'],
  name: 'cancellations and revisions of workflows',
  statements: ({ inbox, step }) => [
    `alter table ${inbox.message} add column if not exists closed_signals jsonb`,
    `alter table ${inbox.queue} add column if not exists lifetime jsonb`,
    `alter table ${step} add column if not exists must_finish boolean, add column if not exists lifetime jsonb,
  add column if not exists value_version integer`,
  ],
  formerSignatures: ({ inbox }) => [
    `${inbox.fn('save_step')}(bigint, bigint, text, uuid, text, text, integer, timestamptz, timestamptz, timestamptz, uuid[], boolean, text, text, integer, text, text[], integer, jsonb, text)`,
    `${inbox.fn('cancel_children')}(uuid, boolean, text)`,
    `${inbox.fn('signal')}(uuid, text, text, text, text, text, integer, bigint)`,
  ],
  isAdditive: true,
  functions: 'inbox_(open_job|keep_lifetime|end_stopping)',
}
