import { actionClaimTable } from '../current/action-claims.ts'
import { grantLike } from '../grants.ts'
import type { Migration } from '../migration.ts'

/** Adds what operators need to the upgrade to version 11: the ids of actions, and the running steps of a job. */
export function withOperations(migration: Migration): Migration {
  return {
    marker: ['column', 'action_claim.claim'],
    ...migration,
    relations: [migration.relations, 'action_claim'].filter(Boolean).join('|'),
    tables: (names) => ({
      ...migration.tables?.(names),
      action_claim: actionClaimTable(names).map((create) =>
        create.replace(/^create \w+/u, '$& if not exists'),
      ),
    }),
    statements: (names) => [
      ...(migration.statements?.(names) ?? []),
      `alter table ${names.inbox.message} add column if not exists running_steps text`,
      ...(names.isMovable ? [] : [grantLike(names.action, names.actionClaim)]),
    ],
  }
}
