/* Examines the server and the tables before the storage uses them. */
import type { Database } from '../database/database.ts'
import { literal } from '../sql/literals.ts'
import type { Names } from '../sql/names.ts'
import { integer, integerOrNull, text } from '../sql/rows.ts'
import { tableComment } from './tables.ts'

/** What {@link examineServer} has found. */
export interface ServerFacts {
  /** Why the storage would be unsafe here, one sentence each. */
  readonly faults: readonly string[]
  /** The application's tables in the same database whose writes a rollback does not undo. */
  readonly untransactional: readonly string[]
  /** The size of the largest statement that the server accepts. */
  readonly packetBytes: number
}

const doing = 'examine the server'

/** The fault of a server that reports this `VERSION()`, if it has one. */
export function versionFault(version: string): string | undefined {
  const expected = 'expected MySQL 8.0 or later, or MariaDB 10.11 or later'
  if (/tidb/iu.test(version))
    return `${expected}, found TiDB, which ignores the locks of SKIP LOCKED, so that a message would run twice at once`
  const isMariaDb = /mariadb/iu.test(version)
  // MariaDB 10 may put "5.5.5-" before its version, for old clients.
  const [, major = 0, minor = 0] = (/^(?:5\.5\.5-)?(\d+)\.(\d+)/u.exec(version) ?? []).map(Number)
  const isRecent = isMariaDb ? major > 10 || (major === 10 && minor >= 11) : major >= 8
  return isRecent ? undefined : `${expected}, found version ${version}: upgrade the server`
}

export async function examineServer(database: Database, names: Names): Promise<ServerFacts> {
  const [server] = await database.read(
    doing,
    `SELECT VERSION() AS version, @@max_allowed_packet AS packet, @@log_bin AS has_log`,
  )
  const faults = [versionFault(text(server?.version))].filter((fault) => fault !== undefined)
  // `binlog_format` is deprecated. Unlike a variable in a query, SHOW does not fail on a server that has removed it.
  const [format] = await database.read(doing, `SHOW GLOBAL VARIABLES LIKE 'binlog_format'`)
  if (integer(server?.has_log) === 1 && text(format?.Value) === 'STATEMENT')
    faults.push(
      'expected a binary log in row or mixed format, found binlog_format = STATEMENT, with which the server refuses writes at READ COMMITTED: set binlog_format to ROW',
    )
  const rows = await database.read(
    doing,
    `SELECT t.table_name AS name, t.engine AS engine, t.table_comment AS note, e.transactions = 'YES' AS is_safe
    FROM information_schema.tables t LEFT JOIN information_schema.engines e ON e.engine = t.engine
    WHERE t.table_schema = _utf8mb4 ${literal(names.database)} AND t.table_type <> 'VIEW' ORDER BY t.table_name`,
  )
  const tables = rows.map((row) => ({
    name: text(row.name),
    engine: text(row.engine),
    comment: text(row.note),
    isSafe: integerOrNull(row.is_safe) !== 0,
  }))
  const own = tables.filter(({ name }) => names.all.includes(name))
  for (const { name, engine, comment } of own) {
    if (comment !== tableComment)
      faults.push(
        `expected the table ${name} to belong to LiteBus, found another table of that name: choose another tablePrefix`,
      )
    else if (engine !== 'InnoDB')
      faults.push(
        `expected the table ${name} to use InnoDB, found ${engine}: run ALTER TABLE ${name} ENGINE = InnoDB`,
      )
  }
  return {
    faults,
    untransactional: tables.filter(({ isSafe }) => !isSafe).map(({ name }) => name),
    packetBytes: integer(server?.packet),
  }
}
