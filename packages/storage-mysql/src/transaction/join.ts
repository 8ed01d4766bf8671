/* Performs the calls of LiteBus in the transactions of one library. */
import { InvalidOperationError, StoreUnavailableError, type Logger } from '@litebus/core'
import { isTransactionEnded, announceRollbacks } from '@litebus/core/internal'
import { isConnectionLost } from '../errors/server-errors.ts'
import { translateError } from '../errors/translate-error.ts'
import type { Connections } from '../pool/connections.ts'
import type { Run } from '../sql/rows.ts'
import { startCall, type Write } from './calls.ts'
import { entryFor, handOver } from './entry-points.ts'
import type { Library } from './library.ts'
import { followOutcome, inScope, onRollback } from './scopes.ts'

/**
 * Performs a write in the application's transaction. The call is bound to that transaction before this function returns.
 * If the write throws, its statements are undone, except after a duplicate: it then has to undo them itself.
 *
 * @throws InvalidOperationError if the handle is no open transaction of the library.
 * @throws StoreUnavailableError if the connection of the transaction is lost.
 */
export type Join<TTransaction> = <T>(
  doing: string,
  handle: TTransaction,
  write: Write<T> | Promise<Write<T>>,
) => Promise<T>

/** Runs the store's own statements on a connection of the application. Their errors are those of the store. */
export function asStore({ forApplication }: Connections, doing: string, run: Run): Run {
  return (sql) =>
    run(forApplication(sql)).catch((error: unknown) => Promise.reject(translateError(doing, error)))
}

/** Whether a call has written nothing because its transaction had ended, with or without its connection. */
export function cameTooLate(error: unknown): boolean {
  return (
    isTransactionEnded(error) || (error instanceof StoreUnavailableError && isTransactionEnded(error.cause))
  )
}

/** `isLent` tells the transactions that LiteBus has opened. The loss of such a transaction is reported when it ends. */
export function createJoin<TTransaction extends object>(
  library: Library<TTransaction>,
  { connections, logger }: { readonly connections: Connections; readonly logger: Logger },
  isLent: (handle: TTransaction) => boolean,
): Join<TTransaction> {
  const untracked = (): Error =>
    new InvalidOperationError(
      `expected a transaction of the database that the storage was given, found one of another pool or database object: ${handOver(library.entry ?? 'mysql2')}. Nothing was written`,
    )
  let hasWarned = false
  function warnOfGapLocks(): void {
    if (hasWarned) return
    hasWarned = true
    logger.warn(
      "a rollback to a savepoint has undone a send or timer at REPEATABLE READ, so MySQL keeps gap locks that can stall all other sends until this transaction ends: run such transactions at READ COMMITTED. For handlers and bus.transaction, pass isolation: 'read committed' to mysqlStorage",
    )
  }

  return (doing, handle, write) => {
    const key = Object(handle) === handle ? library.keyOf(handle) : undefined
    const ready = Promise.resolve(write).then(({ undo, ...given }): Awaited<typeof write> => ({
      ...given,
      undo: undo && ((run) => undo(asStore(connections, doing, run))),
      perform(run, joined) {
        joined.onGapLocks = warnOfGapLocks
        followOutcome(key as object, joined)
        return given.perform(asStore(connections, doing, run), joined)
      },
    }))
    if (typeof key !== 'object' || key === null) {
      ready.catch(() => undefined)
      const entry = entryFor(handle)
      const advice = entry === undefined ? '' : `. If it is a transaction, ${handOver(entry)}`
      const text = `expected an open transaction: ${library.expected}; found another value${advice}. Nothing was written`
      return Promise.reject(new InvalidOperationError(text))
    }
    // The key is read again for each write, because a proxy stands for another transaction in each request.
    announceRollbacks(handle, 'storage', (undo) => {
      onRollback(Object(library.keyOf(handle)) as object, undo)
    })
    const send = (sql: string): PromiseLike<unknown> => inScope(key, () => library.send(handle, sql))
    return startCall({ send, sources: library.sources, untracked }, ready).catch((error: unknown) => {
      if (!isTransactionEnded(error) || !isConnectionLost(error) || isLent(handle)) throw error
      throw new StoreUnavailableError(
        `Could not ${doing}: the connection of its transaction is lost. Run the transaction again. Nothing was written`,
        { cause: error },
      )
    })
  }
}
