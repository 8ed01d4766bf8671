/* `@litebus/storage-postgres/kysely` */
import type { Pool } from 'pg'
import type { PostgresStorage } from '../postgres-storage.ts'
import type { RunInLibrary } from '../transaction/library-client.ts'
import { storageFor, type LibraryStorage } from './library.ts'
import {
  hasKyselyEnded,
  isKyselyTransaction,
  watchKysely,
  type KyselyState,
} from '../transaction/query-builders.ts'

/** The `trx` of `db.transaction().execute(async (trx) => …)`, or of `startTransaction()`. */
export interface KyselyTransaction {
  /** Distinguishes a transaction from a database. */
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
 * @param open - `(pool) => new Kysely<Database>({ dialect: new PostgresDialect({ pool }) })`, for transactional
 * handlers: they get its transaction.
 */
export function kyselyStorage<TTransaction extends KyselyTransaction = KyselyTransaction>(
  storage: PostgresStorage,
  open?: (pool: Pool) => KyselyDatabase<TTransaction>,
): LibraryStorage<TTransaction> {
  return storageFor<TTransaction>(storage, {
    expected: 'the trx of db.transaction().execute(async (trx) => …) of Kysely',
    isTransaction: isKyselyTransaction,
    hasEnded: hasKyselyEnded,
    watch: watchKysely,
    // A manually started transaction may be inside a savepoint, and does not report it.
    isCommittedWhole: (handle) => (handle as KyselyState).isCommitted === undefined,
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

/** Whether a value is a transaction of Kysely that does not report its end. Only one that was started manually ever does. */
export function isOpenKysely(handle: KyselyTransaction): boolean {
  return isKyselyTransaction(handle) && !hasKyselyEnded(handle)
}

/** Sends SQL in a transaction of Kysely. */
export function runInKysely(handle: KyselyTransaction): RunInLibrary {
  // Bypass plugins, which change rows: one parses any text that looks like JSON, even a key.
  const bare = (handle as { withoutPlugins?(): KyselyTransaction }).withoutPlugins?.() ?? handle
  return (sql, parameters) => {
    const query = { sql, parameters, query: { kind: 'RawNode' }, queryId: { queryId: 'litebus' } }
    return bare.executeQuery(query as never).then(({ rows }) => rows as object[])
  }
}

export type { LibraryStorage } from './library.ts'
