import { unquoted } from '@litebus/core/adapter'
import { loadPostgres } from './on-demand.ts'
import { UsageError } from './usage-error.ts'

/** The default schemas of PostgreSQL's storage and transport. Importing them from those packages would load `pg`. */
export const defaultSchemas = { storage: 'litebus', transport: 'litebus-transport' } as const

/** Whether a text is a connection string of PostgreSQL. The driver would parse any other as a host name. */
export function isPostgresUrl(text: string): boolean {
  return /^(?:postgres(?:ql)?:\/\/|socket:|\/)/i.test(text)
}

/** A list in the style of ADO.NET. Unlike in a list of libpq, a semicolon follows the first value. */
const semicolonList = /^[a-z][a-z _-]*=\s*(?:"[^"]*"\s*|'[^']*'\s*|[^;="'\s][^;=]*);/iu

/** Whether the value of `--database` names a MySQL or MariaDB server: as a URL, a command of the client, or a list. */
export function isMysqlUrl(given = ''): boolean {
  const text = unquoted(given)
  if (semicolonList.test(text)) return true
  return /^(?:(?:jdbc:)?(?:mysql|mysql2|mariadb)(?:\+\w+)?:|(?:mysql|mariadb)\s)/iu.test(text)
}

/** Converts the other forms of PostgreSQL's connection strings into URLs. MySQL's storage reads its forms itself. */
export async function plainDatabaseUrl(text: string): Promise<string> {
  return isMysqlUrl(text) ? unquoted(text) : (await loadPostgres()).readConnectionString(text).text
}

/** @throws UsageError that says why the value of an option is not a usable connection string of PostgreSQL. */
export async function checkDatabaseUrl(
  option: string,
  text: string,
  expected = 'postgres://user@host/name',
): Promise<void> {
  const fault = isMysqlUrl(text) ? undefined : (await loadPostgres()).readConnectionString(text).fault
  if (fault !== undefined) throw new UsageError(`${option}: ${fault}`)
  if (!isPostgresUrl(text)) throw new UsageError(`expected ${option} to be ${expected}, found something else`)
  const faults = (await loadPostgres()).connectionFaults(option, text)
  if (faults.length > 0) throw new UsageError(faults.join('; '))
}

/**
 * The setting that tells the services of one database apart. On PostgreSQL, each has a schema. On MySQL, `schema` names
 * the database itself, and each service has a table prefix.
 */
export function selectorOf(database: string | undefined): 'schema' | 'tablePrefix' {
  return isMysqlUrl(database) ? 'tablePrefix' : 'schema'
}
