import type { Names } from '../../sql/names.ts'

/** The part of version 11 that lets the counter of a key record what was spent while its plan was unknown. */
export function addProvisionalCharges({ inbox, outbox }: Names): readonly string[] {
  return [inbox, outbox].map(
    ({ tenant }) =>
      `alter table ${tenant} add column if not exists provisional_seconds double precision, add column if not exists provisional_tokens double precision`,
  )
}
