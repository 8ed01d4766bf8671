import type { Names } from '../names.ts'

/** The service that owns the installation, in at most one row, and the contracts that its handler groups get. */
export function serviceTables({ service, subscription }: Names): readonly string[] {
  return [
    `create table ${service} (
  is_owner boolean primary key default true check (is_owner),
  name text not null
)`,
    `create table ${subscription} (
  contract_name text collate "C",
  group_name text collate "C",
  moved_from text,
  added_at timestamptz not null default now(),
  primary key (contract_name, group_name)
)`,
  ]
}
