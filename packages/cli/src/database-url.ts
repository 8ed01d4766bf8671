import { readConnectionString } from '@litebus/storage-postgres/internal'
import { UsageError } from './usage-error.ts'

/** Whether a text is a connection string of PostgreSQL. The driver would parse any other as a host name. */
export function isPostgresUrl(text: string): boolean {
  return /^(?:postgres(?:ql)?:\/\/|socket:|\/)/i.test(text)
}

/** Whether the value of `--database` names a MySQL or MariaDB server. */
export function isMysqlUrl(text = ''): boolean {
  return /^(?:jdbc:)?(?:mysql|mysql2|mariadb)(?:\+\w+)?:\/\//iu.test(text)
}

/** @throws UsageError that says why the value of an option is not a usable connection string of PostgreSQL. */
export function checkDatabaseUrl(option: string, text: string, expected = 'postgres://user@host/name'): void {
  const { fault } = readConnectionString(text)
  if (fault !== undefined && !isMysqlUrl(text)) throw new UsageError(`${option}: ${fault}`)
  if (!isPostgresUrl(text)) throw new UsageError(`expected ${option} to be ${expected}, found something else`)
}

/**
 * The setting that tells the services of one database apart. On PostgreSQL, each has a schema. On MySQL, `schema` names
 * the database itself, and each service has a table prefix.
 */
export function selectorOf(database: string | undefined): 'schema' | 'tablePrefix' {
  return isMysqlUrl(database) ? 'tablePrefix' : 'schema'
}
