import type { Names } from '../../sql/names.ts'

/** The statements that create the index of business keys; `JobKeyStore` has its rules. */
export function jobKeyTable({ jobKey, inbox }: Names): readonly string[] {
  return [
    `create table ${jobKey} (
  id uuid,
  name uuid,
  scope uuid not null,
  origin uuid not null,
  position bigint not null,
  cancelled_by uuid,
  role text collate "C",
  primary key (id, role, name)
)`,
    `create index ${inbox.index('job_key_name')} on ${jobKey} (name, role, scope, position)`,
  ]
}
