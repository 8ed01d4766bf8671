/* `@litebus/storage-postgres/postgres-js` */
import type { PostgresStorage } from '../postgres-storage.ts'
import { scopeOf } from '../transaction/scope.ts'
import { storageFor, untrackedScope, type LibraryStorage } from './library.ts'

/** The `tx` of `sql.begin(async (tx) => …)`. */
export interface PostgresJsTransaction {
  /** Runs SQL with parameters. */
  unsafe(text: string, values: never[]): PromiseLike<readonly object[]>
  /** Distinguishes a transaction from a pool. */
  savepoint(work: never): unknown
}

/** Stores that take the transactions of postgres.js. Also pass your `sql` to `trackTransactions`. */
export function postgresJsStorage<TTransaction extends PostgresJsTransaction = PostgresJsTransaction>(
  storage: PostgresStorage,
): LibraryStorage<TTransaction> {
  const untracked = untrackedScope('postgres.js', 'const sql = trackTransactions(postgres(…))')
  return storageFor<TTransaction>(storage, {
    expected: 'the tx of sql.begin(async (tx) => …) of postgres.js',
    isTransaction: (handle) => typeof handle.savepoint === 'function' && typeof handle.unsafe === 'function',
    scopeOf: (handle) => scopeOf(handle) ?? untracked,
    // The handle of a savepoint looks like that of its transaction.
    isCommittedWhole: () => false,
    // A query is sent only once `then` is called.
    clientOf: (handle) => (text, values) => handle.unsafe(text, values as never[]).then((rows) => rows),
  })
}

export type { LibraryStorage } from './library.ts'
