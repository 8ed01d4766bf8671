import { familyIndexes } from '../current/job-steps.ts'
import { grantLike } from '../grants.ts'
import type { Migration } from '../migration.ts'

/** The upgrade to version 7. */
export const version7: Migration = {
  version: 7,
  marker: ['column', 'inbox_queue.parent_id'],
  name: 'workflows and signals',
  statements: (names) => [
    `alter table ${names.inbox.message} add column if not exists step_writer text`,
    `alter table ${names.inbox.queue} add column if not exists parent_id uuid`,
    `alter table ${names.step} add column if not exists writer text, add column if not exists attempts integer,
  add column if not exists failure_code text, add column if not exists signals text[], add column if not exists received integer`,
    `alter table ${names.inbox.message} add column if not exists step_name text, add column if not exists step_activity text,
  add column if not exists step_until timestamptz, add column if not exists rerun_of uuid, add column if not exists rerun_sends text[],
  add column if not exists rerun_withheld jsonb`,
    `alter table ${names.step} add column if not exists attempt_log jsonb, add column if not exists follows text,
  add column if not exists rewind text`,
    `alter table ${names.inbox.dead} add column if not exists parent_id uuid`,
    ...familyIndexes(names),
    `alter table ${names.control} add column if not exists publishing text`,
    `alter table ${names.action} add column if not exists signal text`,
    ...(names.isMovable ? [] : [grantLike(names.inbox.queue, names.wakeUp)]),
  ],
  tables: ({ wakeUp }) => ({
    inbox_wake_up: [
      `create table if not exists ${wakeUp} (
  group_name text collate "C",
  id uuid,
  nonce uuid default gen_random_uuid(),
  is_forced boolean not null,
  primary key (group_name, id, nonce)
) with (autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 1000, autovacuum_vacuum_cost_delay = 0)`,
    ],
  }),
  relations: 'inbox_wake_up',
  formerSignatures: ({ inbox }) => [
    `${inbox.fn('save_step')}(bigint, bigint, text, uuid, text, text, integer, timestamptz, timestamptz, timestamptz, uuid[], boolean, text)`,
    `${inbox.fn('cancel_children')}(uuid, boolean)`,
  ],
  isAdditive: true,
  functions: 'inbox_(wake_job|wake_parent|(has|apply)_wake_ups|watch_children|signal)',
}
