import type { Migration } from '../src/schema/migrations.ts'

/** What the next package may bring: a column, a table, and a function. */
export const additiveAfter = (version: number): Migration => ({
  version: version + 1,
  name: 'planted',
  isAdditive: true,
  relations: 'inbox_extra',
  statements: ({ schema, inbox }) => [
    `alter table ${inbox.done} add column extra integer`,
    `create table ${schema}.inbox_extra (n integer)`,
    `create or replace function ${inbox.fn('append_waiting')}() returns text language sql as 'select null'`,
  ],
})
