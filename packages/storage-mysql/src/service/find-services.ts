import type { Database } from '../database/database.ts'
import { tableComment } from '../schema/tables.ts'
import { literal } from '../sql/literals.ts'
import { namesOf } from '../sql/names.ts'
import { text } from '../sql/rows.ts'
import { ownerOf } from './ownership.ts'

/** One set of LiteBus tables. */
export interface FoundService {
  /** How the names of these tables begin. */
  readonly tablePrefix: string
  /** The service that owns the tables. Undefined if no named bus has started on them, or the user may not read the name. */
  readonly service: string | undefined
}

/** Each set has one table whose name ends like this. */
const marker = 'inbox_message'

/** Lists the first 1000 sets of tables in a database, among those on which the user has a right. */
export async function findServices(database: Database, schema: string): Promise<readonly FoundService[]> {
  const rows = await database.read(
    'find the services of a database',
    `SELECT table_name AS name FROM information_schema.tables
    WHERE table_schema = _utf8mb4 ${literal(schema)}
      AND RIGHT(table_name, ${literal(marker.length)}) = '${marker}' AND table_comment = '${tableComment}'
    ORDER BY table_name LIMIT 1000`,
  )
  const found: FoundService[] = []
  for (const { name } of rows) {
    const tablePrefix = text(name).slice(0, -marker.length)
    found.push({ tablePrefix, service: await ownerOf(database, namesOf(schema, tablePrefix)) })
  }
  return found
}
