import type { Run } from '../database/database.ts'

/** Rows per statement, so that a large table exceeds no timeout. */
const pageSize = 5000

/** A table `m`, the columns of a unique order with their types, and a query for the uses of one row. */
export interface Source {
  readonly table: string
  readonly key: Readonly<Record<string, string>>
  readonly uses: string
}

/** Counts equal uses, page by page. `fields` names the columns of the query `uses`. */
export async function* countUses<Use>(
  read: Run,
  { table, key, uses }: Source,
  fields: readonly (keyof Use & string)[],
  maxRows: number = Infinity,
): AsyncIterable<Use> {
  const named = (prefix: string): string => fields.map((name) => `${prefix}"${name}"`).join(', ')
  const columns = Object.keys(key)
  const each = (suffix: string): string => columns.map((name) => `m.${name}${suffix}`).join(', ')
  const cursor = Object.values(key).map((type, index) => `$${String(index + 1)}::text::${type}`)
  let after: readonly unknown[] = []
  for (let rows = 0; rows < maxRows; rows += pageSize) {
    const [row] = await read(
      `with page as materialized (
        select * from ${table} m ${after.length === 0 ? '' : `where (${each('')}) > (${cursor.join(', ')})`}
        order by ${each('')} limit ${String(pageSize)})
      select (select json_strip_nulls(json_agg(c))::text from (
          select u.*, count(*) from page m, lateral (${uses}) u (${named('')}) group by ${named('u.')}) c), ${each('::text')}
      from page m order by ${each(' desc')} limit 1`,
      after,
    )
    if (row === undefined) return
    yield* JSON.parse(row[0] ?? '[]') as Use[]
    after = row.slice(1)
  }
}
