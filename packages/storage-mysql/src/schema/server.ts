/* Examines the server and the tables before the storage uses them. */
import type { Database } from '../database/database.ts'
import { errnoOf } from '../errors/server-errors.ts'
import { literal, now } from '../sql/literals.ts'
import type { Names } from '../sql/names.ts'
import { integer, integerOrNull, text } from '../sql/rows.ts'
import { tableComment } from './tables.ts'

/** A reason why the storage would be unsafe on a server. */
export interface ServerFault {
  readonly problem: string
  readonly remedy: string
}

/** What {@link examineServer} has found. */
export interface ServerFacts {
  readonly faults: readonly ServerFault[]
  /** The application's tables in the same database whose writes a rollback does not undo. */
  readonly untransactional: readonly string[]
  /** Names the kind of cluster, if the server is one of several nodes that accept writes. */
  readonly cluster: string | undefined
  /** The size of the largest statement that the server accepts. */
  readonly packetBytes: number
}

const doing = 'examine the server'

/** Each node numbers its own rows, and has its own named locks. */
export const severalWritersRisk =
  'the messages of an ordering key can run out of order, and a job can run on two instances at once'

/**
 * The errors of a server that does not understand a statement: its syntax, a variable or its value, a feature, or a function.
 * The server takes an unknown function for a stored one, so that it may also miss a database, or the right to execute it.
 */
const notUnderstood: readonly number[] = [1064, 1193, 1231, 1235, 1305, 1046, 1370]

/** Tries the functions beyond standard SQL that the storage needs. Named locks are left out, since senders and the CLI work without them. */
const trialStatement = `SELECT LAST_INSERT_ID(), ${now}, JSON_UNQUOTE(JSON_EXTRACT('[1]', '$[0]')),
  JSON_CONTAINS_PATH('[1]', 'one', '$[0]')`

/** The fault of a server that reports this `VERSION()`, if it has one. */
export function versionFault(version: string): ServerFault | undefined {
  const expected = 'expected MySQL 8.0 or later, or MariaDB 10.11 or later'
  if (/tidb/iu.test(version))
    return {
      problem: `${expected}, found TiDB, which ignores the locks of SKIP LOCKED, so that a message would run twice at once`,
      remedy: 'use another server',
    }
  const isMariaDb = /mariadb/iu.test(version)
  // MariaDB 10 may put "5.5.5-" before its version, for old clients.
  const [, major = 0, minor = 0] = (/^(?:5\.5\.5-)?(\d+)\.(\d+)/u.exec(version) ?? []).map(Number)
  const isRecent = isMariaDb ? major > 10 || (major === 10 && minor >= 11) : major >= 8
  return isRecent
    ? undefined
    : { problem: `${expected}, found version ${version}`, remedy: 'upgrade the server' }
}

function clusterOf(settings: ReadonlyMap<string, string>): string | undefined {
  // Percona's server has `wsrep_on` set even if it runs alone, without a provider.
  if (settings.get('wsrep_on') === 'ON' && settings.get('wsrep_provider') !== 'none')
    return 'a Galera cluster'
  if (
    settings.get('group_replication_single_primary_mode') === 'OFF' &&
    settings.get('group_replication_group_name')
  )
    return 'Group Replication in multi-primary mode'
  return undefined
}

/** A statement that the server does not understand is a fault, and not an outage, also while a connection is set up. */
export async function examineServer(database: Database, names: Names): Promise<ServerFacts> {
  try {
    return await readFacts(database, names)
  } catch (error) {
    const errno = errnoOf(error) ?? 0
    if (!notUnderstood.includes(errno)) throw error
    const { message } = (error as Error).cause as Error
    const problem = `expected a server that can run the statements of the storage, found one that refuses them (MySQL error ${String(errno)}, ${message})`
    const remedy =
      'update @litebus/storage-mysql, or connect directly to a version of MySQL or MariaDB that it supports'
    return { faults: [{ problem, remedy }], untransactional: [], cluster: undefined, packetBytes: 0 }
  }
}

async function readFacts(database: Database, names: Names): Promise<ServerFacts> {
  const [server] = await database.read(
    doing,
    `SELECT VERSION() AS version, @@max_allowed_packet AS packet, @@log_bin AS has_log`,
  )
  const faults = [versionFault(text(server?.version))].filter((fault) => fault !== undefined)
  if (faults.length === 0) await database.read(doing, trialStatement)
  // Unlike a variable in a query, SHOW does not fail on a server that lacks the variable.
  const show = async (sql: string): Promise<ReadonlyMap<string, string>> =>
    new Map((await database.read(doing, sql)).map((row) => [text(row.Variable_name), text(row.Value)]))
  const logging = await show(`SHOW GLOBAL VARIABLES LIKE 'binlog_format'`)
  if (integer(server?.has_log) === 1 && logging.get('binlog_format') === 'STATEMENT')
    faults.push({
      problem:
        'expected a binary log in row or mixed format, found binlog_format = STATEMENT, with which the server refuses writes at READ COMMITTED',
      remedy: 'set binlog_format to ROW',
    })
  const replication = await show(`SHOW VARIABLES WHERE Variable_name IN
    ('wsrep_on', 'wsrep_provider', 'group_replication_single_primary_mode', 'group_replication_group_name')`)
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
      faults.push({
        problem: `expected the table ${name} to belong to LiteBus, found another table of that name`,
        remedy: 'choose another tablePrefix',
      })
    else if (engine !== 'InnoDB')
      faults.push({
        problem: `expected the table ${name} to use InnoDB, found ${engine}`,
        remedy: `run ALTER TABLE ${name} ENGINE = InnoDB`,
      })
  }
  return {
    faults,
    untransactional: tables.filter(({ isSafe }) => !isSafe).map(({ name }) => name),
    cluster: clusterOf(replication),
    packetBytes: integer(server?.packet),
  }
}
