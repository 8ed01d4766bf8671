/*
 * Lets transactions of the application wait for a row that another open transaction has created, such as a new timer.
 *
 * A call locks such a row by inserting it. If the creator rolls back, InnoDB gives each waiting insert a lock on the gap
 * that is left. Two waiters then block each other's insert, and one of them dies of a deadlock. So the waiters first queue
 * for a cell that the store has committed, and only the first of them waits for the row itself.
 *
 * Example: A, B and C set the same new timer. B locks the cell and waits for A. C waits for the cell. A rolls back, so B
 * creates the timer. When B has ended, C gets the cell, and then the timer.
 */
import { lockCell, rowsNamed } from '../database/cells.ts'
import type { Context } from '../database/context.ts'
import { ifBusy } from '../errors/server-errors.ts'
import { binary, inChunks, isAmong, nameOf } from '../sql/literals.ts'
import { nameOrNull, type Read, type Run } from '../sql/rows.ts'
import type { JoinedTransaction } from './joined-transaction.ts'

const doing = 'wait for a new row'

async function findExisting(read: Read, table: string, names: readonly string[]): Promise<Set<string>> {
  const found = new Set<string>()
  for (const some of inChunks(names))
    for (const { name } of await read(`SELECT name FROM ${table} WHERE ${isAmong('name', some, binary)}`))
      found.add(nameOrNull(name) ?? '')
  return found
}

/**
 * Records that a transaction is about to lock these rows of `table`, and returns those that another open transaction has
 * created. The caller has to call {@link queueFor} directly before it locks one of those.
 */
export async function findContested(
  { database, probes }: Context,
  joined: JoinedTransaction | undefined,
  table: string,
  given: readonly string[],
): Promise<ReadonlySet<string>> {
  // A transaction of the store starts again after a deadlock.
  if (joined === undefined) return new Set()
  const names = given.filter((name) => !joined.locked.has(name))
  for (const name of names) joined.locked.add(name)
  const written = [...(await findExisting((sql) => probes.readUncommitted(doing, sql), table, names))]
  const committed = await findExisting((sql) => database.read(doing, sql), table, written)
  return new Set(written.filter((name) => !committed.has(name)))
}

/** Waits in the application's transaction until no other waiter for a contested row is ahead of it. */
export async function queueFor({ t, database, probes }: Context, run: Run, row: string): Promise<void> {
  const name = nameOf('waiters', row)
  const insert = `INSERT IGNORE INTO ${t.cell} (name, expires_at) VALUES (${binary(name)}, 0)`
  if ((await findExisting((sql) => probes.readUncommitted(doing, sql), t.cell, [name])).size === 0)
    await database
      .transaction(doing, (own) => own.run(insert, rowsNamed(t.cell, [name])), { isSingle: true })
      // Another waiter has created the cell meanwhile, and has locked it.
      .catch(ifBusy(undefined))
  await lockCell(run, t, name, { isTransient: true })
}
