/*
 * Keeps work from starting on a read-only server. After a failover, the application's pool still has its connections to
 * the former source, or has opened new ones while the address still led there. A handler would fail on each of them, and
 * use up the attempts of its message.
 */
import { isReadOnly } from '../errors/server-errors.ts'
import { integer, type Run } from '../sql/rows.ts'

/** An UPDATE that locks no row. A read-only server refuses it all the same. */
export function emptyUpdate(table: string, column: string): string {
  return `UPDATE ${table} SET ${column} = ${column} WHERE FALSE LIMIT 1`
}

/**
 * Whether the server refuses an {@link emptyUpdate}. The rollback frees the table's metadata lock, which would otherwise hold
 * up an ALTER TABLE for as long as the handler runs, and all sends behind it.
 */
export async function refusesWrite(run: Run, probe: string): Promise<boolean> {
  await run('SAVEPOINT litebus')
  const isRefused = await run(probe).then(
    () => false,
    (error: unknown) => {
      if (!isReadOnly(error)) throw error
      return true
    },
  )
  await run('ROLLBACK TO SAVEPOINT litebus')
  return isRefused
}

/**
 * Whether the server calls itself read-only, which a user with enough privileges would not notice by writing. A reader of
 * Aurora has only the second of these variables set.
 */
export async function saysReadOnly(run: Run): Promise<boolean> {
  const isOff = (name: string): string => `CAST(@@${name} AS BINARY) IN ('0', 'OFF')`
  const [row] = (
    await run(`SELECT ${isOff('read_only')} AND ${isOff('innodb_read_only')} AS is_writable LIMIT 1`)
  ).rows
  return integer(row?.is_writable) !== 1
}
