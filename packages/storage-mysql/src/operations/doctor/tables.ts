/*
 * Tries each table of the storage with statements that change nothing. The catalogs of privileges would not do, because they
 * leave out what a login has through its roles. A login can examine only its own rights in this way.
 */
import type { Finding } from '@litebus/core/adapter'
import { errnoOf, errors, explainError, ifServerSays, isBusy } from '../../errors/server-errors.ts'
import { quoted, type Names } from '../../sql/names.ts'
import { text, type Read } from '../../sql/rows.ts'
import type { Login } from './login.ts'

/** Who asks, and on which server. */
export interface TableTerms {
  readonly login: Login
  /** Whether a bus connects with this login. */
  readonly isApplication: boolean
  /** A read-only server refuses writes whatever the rights are. */
  readonly isReadOnly: boolean
}

/** What {@link checkTables} has found. */
export interface TableFacts {
  readonly findings: readonly Finding[]
  /** Whether the login can read all tables that exist. */
  readonly isReadable: boolean
  readonly missing: readonly string[]
  /** The first table that a lock has kept from being read. The tables after it were not tried. */
  readonly locked: string | undefined
}

const statementFormat = 1665

/** `read` must not repeat a statement that has met a lock. */
export async function checkTables(
  read: Read,
  names: Names,
  { login, isApplication, isReadOnly }: TableTerms,
): Promise<TableFacts> {
  const missing: string[] = []
  const lacks: { readonly right: string; readonly table: string }[] = []
  const writes = new Set<string>()
  let locked: string | undefined
  const isAllowed = (sql: string): Promise<boolean> =>
    read(sql).then(Boolean, (error: unknown) => {
      if (explainError(error)?.condition === 'denied') return false
      // The server checks the rights before it refuses a write for the format of its binary log.
      return ifServerSays([statementFormat], true)(error)
    })
  for (const table of names.all) {
    const name = `${quoted(names.database)}.${quoted(table)}`
    try {
      if (!(await isAllowed(`SELECT * FROM ${name} LIMIT 0`))) lacks.push({ right: 'SELECT', table })
      else if (!isReadOnly && name !== names.inbox.migration)
        for (const [right, sql] of Object.entries(await writesTo(read, name)))
          if (await isAllowed(`EXPLAIN ${sql}`)) writes.add(right)
          else lacks.push({ right, table })
    } catch (error) {
      if (errnoOf(error) === errors.noSuchTable) missing.push(table)
      else if (isBusy(error)) locked = table
      else throw error
    }
    if (locked !== undefined) break
  }
  // A login that only migrates inserts and deletes too, but never updates.
  const needsWrites = isApplication || writes.has('UPDATE') || (writes.size > 0 && !(await mayCreate(read)))
  const needed = lacks.filter(({ right }) => needsWrites || right === 'SELECT')
  const shown = needed.slice(0, 3).map(({ right, table }) => `${right} on ${table}`)
  const more = needed.length > shown.length ? ` and ${String(needed.length - shown.length)} more rights` : ''
  const finding: Finding = {
    check: 'permissions',
    severity: 'error',
    problem: `The user ${login.user} lacks ${shown.join(', ')}${more}.`,
    remedy: `Run as an administrator, and then restart the programs that connect as this user:\nGRANT ${needsWrites ? 'SELECT, INSERT, UPDATE, DELETE' : 'SELECT'} ON ${quoted(names.database)}.* TO ${login.account};`,
  }
  const isReadable = locked === undefined && !lacks.some(({ right }) => right === 'SELECT')
  return { findings: needed.length === 0 ? [] : [finding], isReadable, missing, locked }
}

/** No statement tries this right without an effect. `SHOW GRANTS` includes the rights of the session's active roles. */
async function mayCreate(read: Read): Promise<boolean> {
  const grants = (await read('SHOW GRANTS')).flatMap((row) => Object.values(row).map(text))
  return grants.some((grant) => /^GRANT [A-Z, ]*\bCREATE(?:,| ON )/u.test(grant))
}

/** For each right to write, a statement that needs it. */
async function writesTo(read: Read, table: string): Promise<Record<string, string>> {
  const column = quoted(text((await read(`SHOW COLUMNS FROM ${table}`))[0]?.Field))
  return {
    INSERT: `INSERT IGNORE INTO ${table} (${column}) SELECT ${column} FROM ${table} WHERE FALSE`,
    UPDATE: `UPDATE ${table} SET ${column} = ${column} WHERE FALSE`,
    DELETE: `DELETE FROM ${table} WHERE FALSE`,
  }
}
