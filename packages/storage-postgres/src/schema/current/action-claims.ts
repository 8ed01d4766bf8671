import type { Names } from '../../sql/names.ts'

/** The table that binds the id of an operator's action to its fields. */
export function actionClaimTable(names: Names): readonly string[] {
  return [
    `create table ${names.actionClaim} (
  id uuid primary key,
  at timestamptz not null,
  claim json not null
)`,
    `create index ${names.index('action_claim_at')} on ${names.actionClaim} (at)`,
  ]
}
