import { grantLike } from '../grants.ts'
import type { Names } from '../names.ts'

/** A replay has examined the outbox up to `last_seq`, ends at `end_seq`, and waits for the sequences in `pending`. */
export function replayTable({ replay, control }: Names): readonly string[] {
  return [
    `create table ${replay} (
  id uuid primary key,
  at timestamptz not null default clock_timestamp(),
  last_seq bigint not null default 0,
  end_seq bigint not null,
  queued bigint not null default 0,
  blocked bigint not null default 0,
  deleted bigint not null default 0,
  pending bigint[] not null default '{}',
  actor text not null,
  reason text not null,
  filter json not null
)`,
    grantLike(control, replay),
  ]
}
