import type { Names } from '../names.ts'

/** The running buses. Each renews its own row, and deletes expired ones. */
export function instanceTable({ instance }: Names): string {
  return `create table ${instance} (
  id uuid primary key,
  profile json not null,
  role_name text not null default current_user,
  seen_at timestamptz not null default clock_timestamp(),
  expires_at timestamptz not null
)`
}
