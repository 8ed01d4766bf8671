import { grantToWorkers, grantToWriters } from '../grants.ts'
import type { Migration } from '../migration.ts'

/** The upgrade to version 6. */
export const version6: Migration = {
  version: 6,
  marker: ['trigger', 'sleeper.inbox_set_sought'],
  name: 'least rights, instances of sagas, and versions of results',
  // `sleep` wrote its table as the owner before. A movable store is used only by its owner.
  afterFunctions: (names) =>
    names.isMovable ? [] : [grantToWorkers(names, names.sleeper), grantToWriters(names)],
  statements: ({ inbox, outbox }) =>
    [inbox, outbox].map(({ done }) => `alter table ${done} add column if not exists result_version integer`),
  isAdditive: true,
  functions: '(inbox|outbox)_set_sought|saga_all_unkeyed',
}
