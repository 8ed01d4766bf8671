import { grantLike } from '../grants.ts'
import type { Names } from '../names.ts'

/** Separate from the subscriptions, because a lineage outlives its subscription, which a rollback can bring back. */
export function lineageTable({ lineage, subscription }: Names): readonly string[] {
  return [
    `create table ${lineage} (
  contract_name text collate "C",
  group_name text collate "C",
  lineage text not null,
  primary key (contract_name, group_name)
)`,
    grantLike(subscription, lineage),
  ]
}
