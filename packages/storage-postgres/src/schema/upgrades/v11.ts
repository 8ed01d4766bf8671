import type { Migration } from '../migration.ts'
import { withOperations } from './v11-operations.ts'

/** The upgrade to version 11. No row changes. */
export const version11: Migration = withOperations({
  version: 11,
  name: 'leases of woken jobs',
  isAdditive: true,
  formerSignatures: ({ inbox, outbox }) =>
    [inbox, outbox].map(
      (axis) =>
        `${axis.fn('lease')}(text, text[], text[], jsonb, jsonb, text, text, double precision, integer, integer, integer, bigint, bigint, boolean, bigint[], text, bigint, integer, jsonb, text[], bigint[], integer, boolean, boolean, bigint, double precision, boolean)`,
    ),
})
