/* Opens the storage that the settings name. Only this file turns a database URL into a storage. */
import { silentLogger, type Logger } from '@litebus/core'
import { definedOptions } from '@litebus/core/adapter'
import type { OperationsStorage } from '@litebus/operations'
import { postgresStorage, type PostgresStorage } from '@litebus/storage-postgres'
import type { Pool } from 'pg'
import { checkDatabaseUrl, isMysqlUrl } from './database-url.ts'
import { loadMysql } from './on-demand.ts'
import type { Settings } from './settings.ts'
import { UsageError } from './usage-error.ts'

/** One store, or all partitions as one. */
export interface OpenStorage extends OperationsStorage, AsyncDisposable {
  close(): Promise<void>
}

/** What the schemas of both databases have in common. */
export type Migratable = Pick<PostgresStorage['schema'], 'version' | 'migrate' | 'sql'>

/** The members that the CLI uses of a MySQL storage, whose package it does not depend on. */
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
  return mysqlStorage({ connection, logger, ...definedOptions({ schema, tablePrefix }) }) as MysqlStorage
}

/** Like {@link openDatabase}, for a caller that needs PostgreSQL's members. With `pool`, it opens no connections of its own. */
export function openPostgres(
  { database, schema, tablePrefix }: Settings,
  logger: Logger = silentLogger,
  pool?: Pool,
): PostgresStorage {
  if (database === undefined) {
    throw new UsageError(
      'expected a database, found none: pass --database postgres://user@host/name or mysql://user@host/name, or set LITEBUS_DATABASE_URL; --database postgres:// uses PGHOST, PGUSER and the other PG variables',
    )
  }
  checkDatabaseUrl('--database', database, 'postgres://user@host/name or mysql://user@host/name')
  return postgresStorage({
    ...(pool === undefined ? { connection: database } : { pool }),
    listen: false,
    logger,
    ...(schema === undefined ? {} : { schema }),
    ...(tablePrefix === undefined ? {} : { tablePrefix }),
  })
}
