import { completeWith } from './complete-with.ts'
import { isMarked, type Database } from './database.ts'
import type { PostgresTransaction } from './postgres-client.ts'

/** Runs application work in a transaction on a pooled connection, under the same rules as a transactional handler. */
export async function runTransaction<T>(
  database: Database,
  work: (transaction: PostgresTransaction) => Promise<T>,
): Promise<T> {
  let result: T | undefined
  await completeWith(database, {
    doing: 'run a transaction',
    // A share of the pool that no handler group can name, so that requests do not wait behind handlers.
    group: '(application)',
    async work(transaction) {
      result = await work(transaction)
    },
    complete: async (run) => ((await run(`select ${isMarked}`, []))[0]?.[0] === 't' ? 'applied' : 'ended'),
  })
  return result as T
}
