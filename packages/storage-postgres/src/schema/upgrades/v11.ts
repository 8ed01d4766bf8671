import { jobKeyTable } from '../current/job-keys.ts'
import { grantLike } from '../grants.ts'
import type { Migration } from '../migration.ts'
import { addProvisionalCharges } from './provisional-charges.ts'

/** The upgrade to version 11. No row changes. */
export const version11: Migration = {
  version: 11,
  marker: ['column', 'inbox_job_key.position'],
  name: 'leases of woken jobs, and keys of workflows',
  isAdditive: true,
  relations: 'inbox_job_key',
  tables: (names) => ({
    inbox_job_key: jobKeyTable(names).map((create) => create.replace(/^create \w+/u, '$& if not exists')),
  }),
  statements: (names) => [
    ...addProvisionalCharges(names),
    ...(names.isMovable ? [] : [grantLike(names.inbox.queue, names.jobKey)]),
  ],
  formerSignatures: ({ inbox, outbox }) => [
    `${inbox.fn('signal')}(uuid, text, text, text, text, text, integer, bigint, boolean, text[])`,
    ...[inbox, outbox].map(
      (axis) =>
        `${axis.fn('lease')}(text, text[], text[], jsonb, jsonb, text, text, double precision, integer, integer, integer, bigint, bigint, boolean, bigint[], text, bigint, integer, jsonb, text[], bigint[], integer, boolean, boolean, bigint, double precision, boolean)`,
    ),
  ],
}
