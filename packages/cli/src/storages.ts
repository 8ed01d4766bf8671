/* Opens the storage that the settings name. Only this file turns a database URL into a storage. */
import type { Pool } from 'pg'
import { silentLogger, type Logger } from '@litebus/core'
import { definedOptions } from '@litebus/core/internal'
import type { OperationsStorage } from '@litebus/operations'
import type { PostgresStorage } from '@litebus/storage-postgres'
import { checkDatabaseUrl, isMysqlUrl } from './database-url.ts'
import { loadMysql, loadPostgres } from './on-demand.ts'
import type { Settings } from './settings.ts'
import { plain, warningsTo, type Terminal } from './terminal.ts'
import { UsageError } from './usage-error.ts'

/** One store, or all partitions as one. */
export interface OpenStorage extends OperationsStorage, AsyncDisposable {
  close(): Promise<void>
}

/** What the schemas of both databases have in common. */
export type Migratable = Pick<PostgresStorage['schema'], 'version' | 'migrate' | 'sql'>

/** The members that the CLI uses of a MySQL storage, whose package is optional. */
export interface MysqlStorage extends OpenStorage {
  readonly schema: Migratable
  readonly address: string
  installations(): Promise<readonly MysqlInstallation[]>
}

interface MysqlInstallation {
  readonly tablePrefix: string
  readonly service: string | undefined
  readonly storage: OperationsStorage
}

/** Opens the configured storage. That of a module is closed by its `Locator`. */
export async function openStorage(settings: Settings): Promise<OpenStorage> {
  const { exported } = settings
  if (exported === undefined) return openDatabase(settings)
  const close = (): Promise<void> => Promise.resolve()
  return { ...exported, close, [Symbol.asyncDispose]: close }
}

/** Opens the storage of `database`, which connects when it is first used. */
export async function openDatabase(
  settings: Settings,
  logger?: Logger,
): Promise<PostgresStorage | MysqlStorage> {
  return isMysqlUrl(settings.database) ? openMysql(settings, logger) : openPostgres(settings, logger)
}

/** Like {@link openDatabase}, for a caller that needs MySQL's members. */
export async function openMysql(
  { database: connection, schema, tablePrefix }: Settings,
  logger: Logger = silentLogger,
): Promise<MysqlStorage> {
  const { mysqlStorage } = await loadMysql()
  // A storage warns of its connection string as it is created, which `warnOfMysqlString` has already printed.
  let current = silentLogger
  const ofStorage: Logger = {
    ...logger,
    warn: (...said) => {
      current.warn(...said)
    },
  }
  const storage = mysqlStorage({ connection, logger: ofStorage, ...definedOptions({ schema, tablePrefix }) })
  current = logger
  return storage as MysqlStorage
}

/** Prints the warnings that a bus would log for a connection string of MySQL. The command reports an unusable one. */
export async function warnOfMysqlString(
  { database, storage, schema }: Settings,
  terminal: Terminal,
): Promise<void> {
  if (storage !== undefined || !isMysqlUrl(database)) return
  const logger = warningsTo(terminal, (text, fields) => plain(`Warning: ${text} ${JSON.stringify(fields)}`))
  const options = { connection: database, logger, ...definedOptions({ schema }) }
  await loadMysql()
    .then(({ mysqlStorage }) => (mysqlStorage(options) as MysqlStorage).close())
    .catch(() => undefined)
}

/** Like {@link openDatabase}, for a caller that needs PostgreSQL's members. With `pool`, it opens no connections of its own. */
export async function openPostgres(
  { database, schema, tablePrefix }: Settings,
  logger: Logger = silentLogger,
  pool?: Pool,
): Promise<PostgresStorage> {
  if (database === undefined) {
    throw new UsageError(
      'expected a database, found none: pass --database postgres://user@host/name or mysql://user@host/name, or set LITEBUS_DATABASE_URL; --database postgres:// uses PGHOST, PGUSER and the other PG variables',
    )
  }
  await checkDatabaseUrl('--database', database, 'postgres://user@host/name or mysql://user@host/name')
  const { postgresStorage } = await loadPostgres()
  return postgresStorage({
    ...(pool === undefined ? { connection: database } : { pool }),
    listen: false,
    logger,
    ...definedOptions({ schema, tablePrefix }),
  })
}
