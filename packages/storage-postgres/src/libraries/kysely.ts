/* `@litebus/storage-postgres/kysely` */
import type { Pool } from 'pg'
import type { RunInLibrary } from '../database/library-client.ts'
import type { PostgresStorage } from '../postgres-storage.ts'
import { storageFor, type LibraryStorage } from './library.ts'

/** The `trx` of `db.transaction().execute(async (trx) => …)`, or of `startTransaction()`. */
export interface KyselyTransaction {
  /** What a transaction has and a database has not. */
  readonly isTransaction: true
  /** Runs SQL. */
  executeQuery(query: never): Promise<{ readonly rows: unknown[] }>
}

/** A `Kysely` object. */
export interface KyselyDatabase<TTransaction> {
  /** Begins a transaction. */
  transaction(): { execute(work: (transaction: TTransaction) => Promise<void>): Promise<void> }
}

/**
 * Stores that take the transactions of Kysely.
 *
 * @param open - `(pool) => new Kysely<Database>({ dialect: new PostgresDialect({ pool }) })`, for transactional handlers:
 * they get its transaction.
 */
export function kyselyStorage<TTransaction extends KyselyTransaction = KyselyTransaction>(
  storage: PostgresStorage,
  open?: (pool: Pool) => KyselyDatabase<TTransaction>,
): LibraryStorage<TTransaction> {
  return storageFor<TTransaction>(storage, {
    expected: 'the trx of db.transaction().execute(async (trx) => …) of Kysely',
    isOpen: isOpenKysely,
    // A manually started transaction may be inside a savepoint, and does not report it.
    isCommittedWhole: (handle) => !('isCommitted' in handle),
    clientOf: runInKysely,
    ...(open === undefined
      ? {}
      : {
          lend: (pool, work) =>
            open(pool as unknown as Pool)
              .transaction()
              .execute(work),
        }),
  })
}

/** Only transactions that are ended by hand say that they have ended; others refuse statements then. */
export function isOpenKysely(handle: KyselyTransaction): boolean {
  const { isTransaction, isCommitted, isRolledBack } = handle as {
    readonly isTransaction?: unknown
    readonly isCommitted?: boolean
    readonly isRolledBack?: boolean
  }
  return isTransaction === true && isCommitted !== true && isRolledBack !== true
}

/** Sends SQL in a transaction of Kysely. */
export function runInKysely(handle: KyselyTransaction): RunInLibrary {
  // Plugins change rows: one makes objects of all text that looks like JSON, a key too.
  const bare = (handle as { withoutPlugins?(): KyselyTransaction }).withoutPlugins?.() ?? handle
  return (sql, parameters) => {
    const query = { sql, parameters, query: { kind: 'RawNode' }, queryId: { queryId: 'litebus' } }
    return bare.executeQuery(query as never).then(({ rows }) => rows as object[])
  }
}

export type { LibraryStorage } from './library.ts'
