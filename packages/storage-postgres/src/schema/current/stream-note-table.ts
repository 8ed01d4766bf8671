import { grantLike } from '../grants.ts'
import type { Names } from '../names.ts'

/** A few rows per stream. */
export function streamNoteTable({ streamNote, subscription }: Names): readonly string[] {
  return [
    `create table ${streamNote} (
  stream text collate "C",
  fact text collate "C",
  value bigint not null,
  noted_at timestamptz not null default clock_timestamp(),
  primary key (stream, fact)
)`,
    grantLike(subscription, streamNote),
  ]
}
