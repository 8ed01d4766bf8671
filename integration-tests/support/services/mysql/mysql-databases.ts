import type { RunningService } from '../service-definition.ts'
import { queryMysql } from './query-mysql.ts'

/**
 * A server on which every space is a database of its own. A space's `schema` is the prefix of the tables that it has.
 * MySQL cannot copy a database, and creating the tables takes most of a second. So the tables of a space that has ended
 * are moved into the next space, and emptied. A test that changes those tables has to take an empty database.
 */
export function mysqlDatabases(url: string, end: () => Promise<void>): RunningService {
  /** Databases that no test uses any more, with the prefix and the names of their tables. */
  const spares: { readonly database: string; readonly prefix: string; readonly tables: readonly string[] }[] =
    []
  const urlOf = (name: string): string => Object.assign(new URL(url), { pathname: `/${name}` }).href

  async function install(name: string, prefix: string): Promise<readonly string[]> {
    const spare = spares.pop()
    if (spare === undefined) {
      const { mysqlStorage } = await import('@litebus/storage-mysql')
      await using storage = mysqlStorage({ connection: urlOf(name), tablePrefix: prefix })
      await storage.schema.migrate()
      return (await queryMysql(urlOf(name), 'SHOW TABLES')).map((row) =>
        String(Object.values(row)[0]).slice(prefix.length),
      )
    }
    const moves = spare.tables.map(
      (table) => `${spare.database}.${spare.prefix}${table} TO ${name}.${prefix}${table}`,
    )
    const deletes = spare.tables
      .filter((table) => !/(?:mutex|migration)$/.test(table))
      .map((table) => `DELETE FROM ${name}.${prefix}${table}`)
    // The new names keep a storage that a test has left running away from the tables.
    await endSessions(url, spare.database)
    await queryMysql(
      url,
      [`RENAME TABLE ${moves.join()}`, ...deletes, `DROP DATABASE ${spare.database}`].join(';'),
    )
    return spare.tables
  }

  return {
    url,
    async openSpace(name, prefix) {
      await queryMysql(url, `CREATE DATABASE ${name}`)
      const tables = prefix === undefined ? [] : await install(name, prefix)
      async function close(): Promise<void> {
        await endSessions(url, name)
        if (prefix === undefined) await queryMysql(url, `DROP DATABASE ${name}`)
        else spares.push({ database: name, prefix, tables })
      }
      return { url: urlOf(name), prefix: '', [Symbol.asyncDispose]: close }
    },
    async [Symbol.asyncDispose]() {
      await Promise.allSettled(
        spares.splice(0).map(({ database }) => queryMysql(url, `DROP DATABASE ${database}`)),
      )
      await end()
    },
  }
}

/** A session that a test has left in a transaction would make a change of its tables wait. */
async function endSessions(url: string, name: string): Promise<void> {
  const sessions = await queryMysql(url, 'SELECT id AS id FROM information_schema.processlist WHERE db = ?', [
    name,
  ])
  for (const { id } of sessions) await queryMysql(url, 'KILL ?', [id]).catch(() => undefined)
}
