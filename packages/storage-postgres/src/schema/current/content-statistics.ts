/* ANALYZE copies sample values into the catalog, where neither retention nor an erasure reaches them. */
import { literal, type Names } from '../../sql/names.ts'

/** Columns with their qualified tables. */
export type Columns = readonly (readonly [table: string, column: string])[]

/** The columns that must not be sampled. */
export function contentColumns({ inbox, outbox, timer, saga, step, output }: Names): Columns {
  const of = (table: string, ...columns: string[]): [string, string][] =>
    columns.map((column) => [table, column])
  return [
    ...[inbox, outbox].flatMap(({ message, queue, dead, failure, done }) => [
      ...of(message, 'body', 'original_body', 'body_digest', 'metadata', 'trace'),
      ...[queue, dead, failure, done].flatMap((table) => of(table, 'failures')),
      ...of(done, 'result'),
    ]),
    ...of(inbox.queue, 'progress'),
    ...of(timer, 'message', 'body'),
    ...of(saga, 'body'),
    ...of(step, 'value', 'value_types', 'attempt_log'),
    ...of(output, 'value'),
  ]
}

/** A query for the columns with content that have samples: `relation`, `type` and the columns of `pg_attribute`. */
export function sampledColumns(names: Names, among: Columns = contentColumns(names)): string {
  const columns = among.map(([table, column]) => `(${literal(table)}, '${column}')`)
  return `select c.oid::regclass as relation, a.atttypid::regtype as type, a.attname, a.attnum, a.attstorage, a.attcompression
    from (values ${columns.join(', ')}) v (table_name, column_name)
      join pg_catalog.pg_class c on c.oid = pg_catalog.to_regclass(v.table_name)
      join pg_catalog.pg_attribute a on a.attrelid = c.oid and a.attname = v.column_name
    where exists (select from pg_catalog.pg_stats s
      where s.schemaname = ${literal(names.schemaName)} and s.tablename = c.relname and s.attname = a.attname
        and (s.most_common_vals is not null or s.histogram_bounds is not null))`
}
