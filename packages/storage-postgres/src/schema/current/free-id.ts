/** A query for 100 UUIDv8 from the text expression `cause`, which repeat after a restore. They are a series, since a cause can recur. */
export function idSeries(cause: string): string {
  const digest = `left(encode(sha256(convert_to(${cause} || ' ' || g.n, 'UTF8')), 'hex'), 32)`
  return `select overlay(overlay(${digest} placing '8' from 13) placing '8' from 17)::uuid as id from generate_series(1, 100) g(n)`
}

/** The first of {@link idSeries} that no row of `table` has as its id, or else a random one. */
export function freeId(table: string, cause: string): string {
  return `coalesce((select c.id from (${idSeries(cause)}) c
      where not exists (select from ${table} t where t.id = c.id offset 0) limit 1), gen_random_uuid())`
}
