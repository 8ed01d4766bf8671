import { callingGroup } from '@litebus/core/internal'
import { sqlStateOf } from '../errors/translate-error.ts'
import { requestsGroup } from '../pool/connection-budget.ts'
import type { PostgresTransaction } from '../sql/postgres-client.ts'
import { completeWith, type Commit } from './complete-with.ts'
import { isMarked, type Database } from './database.ts'

/** Reading this undefined setting raises an error without a function of the schema, which may not exist yet. */
const endedEarly = 'litebus.transaction_was_ended_by_the_application'

/** Runs application work in a transaction on a pooled connection, under the same rules as a transactional handler. */
export async function runTransaction<T>(
  database: Database,
  work: (transaction: PostgresTransaction) => Promise<T>,
): Promise<T> {
  let result: T | undefined
  await completeWith(database, {
    doing: 'run a transaction',
    group: callingGroup.getStore()?.group ?? requestsGroup,
    async work(transaction) {
      result = await work(transaction)
    },
    complete: (_, commit) => checkAndCommit(commit),
  })
  return result as T
}

/** Takes one round trip: if the check fails, the server skips the commit. */
async function checkAndCommit(commit: Commit): Promise<'applied' | 'ended'> {
  try {
    // Not chained, so that `now()` never precedes the application's call.
    await commit(
      `select case when ${isMarked} then null else current_setting('${endedEarly}') end; `,
      'alone',
    )
    return 'applied'
  } catch (error) {
    if (sqlStateOf(error) === '42704' && String(error).includes(endedEarly)) return 'ended'
    throw error
  }
}
