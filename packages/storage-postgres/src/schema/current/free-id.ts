/**
 * A UUIDv8 from the text expression `cause`, so that it repeats after a restore. A cause can recur, so it is the first of a
 * series that no row of `table` has as its id. After 100, it is random.
 */
export function freeId(table: string, cause: string): string {
  const digest = `left(encode(sha256(convert_to(${cause} || ' ' || g.n, 'UTF8')), 'hex'), 32)`
  return `coalesce((select c.id from generate_series(1, 100) g(n),
      lateral (select overlay(overlay(${digest} placing '8' from 13) placing '8' from 17)::uuid as id) c
      where not exists (select from ${table} t where t.id = c.id offset 0) limit 1), gen_random_uuid())`
}
