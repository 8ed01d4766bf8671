import type { Migration } from '../src/schema/migration.ts'

/** What the next package may bring: a column and a table. */
export const additiveAfter = (version: number): Migration => ({
  version: version + 1,
  name: 'planted',
  isAdditive: true,
  relations: 'inbox_extra',
  statements: ({ schema, inbox }) => [
    `alter table ${inbox.done} add column extra integer`,
    `create table ${schema}.inbox_extra (n integer)`,
  ],
})
