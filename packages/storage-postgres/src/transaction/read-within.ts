import type { PostgresTransaction } from '../sql/postgres-client.ts'
import type { Run } from '../sql/statement.ts'
import { HeldTransactionEnded, holdTransaction } from './callers-transaction.ts'
import { LentTransactionOver } from './lent-transaction.ts'

/**
 * Reads in the caller's transaction, since callers that hold all connections of a pool would otherwise wait for it for
 * ever. Without a transaction, `read` gets no `run`, and uses the pool.
 */
export async function readWithin<T>(
  transaction: unknown,
  doing: string,
  read: (run?: Run) => Promise<T>,
): Promise<T> {
  if (transaction === undefined) return read()
  const held = holdTransaction(transaction as PostgresTransaction, { doing, atOnce: false })
  try {
    return await read(held.run)
  } catch (error) {
    // The transaction has ended, because the caller did not await the call. So the caller no longer holds a connection.
    if (error instanceof HeldTransactionEnded || error instanceof LentTransactionOver) return await read()
    throw error
  } finally {
    held.release()
  }
}
