import type { AxisNames } from '../names.ts'

/**
 * The id of a message that reports on another: a UUIDv8 from the text expression `cause`, so that it repeats after a restore.
 * A redriven message can fail again, so it is the first of a series that the inbox does not have. After 100, it is random.
 */
export function reportId(inbox: AxisNames, cause: string): string {
  const digest = `left(encode(sha256(convert_to(${cause} || ' ' || g.n, 'UTF8')), 'hex'), 32)`
  return `coalesce((select c.id from generate_series(1, 100) g(n),
      lateral (select overlay(overlay(${digest} placing '8' from 13) placing '8' from 17)::uuid as id) c
      where not exists (select from ${inbox.message} t where t.id = c.id offset 0) limit 1), gen_random_uuid())`
}
