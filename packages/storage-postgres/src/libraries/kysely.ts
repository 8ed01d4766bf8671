/* `@litebus/storage-postgres/kysely` */
import * as kysely from 'kysely'
import type { Pool } from 'pg'
import type { PostgresStorage } from '../storage-type.ts'
import { scopeOfKysely, trackKysely, trackKyselyBuilders } from '../transaction/tracking/kysely.ts'
import { storageFor, type LibraryStorage } from './library.ts'
import { isKyselyRefusal } from './refusals.ts'
import {
  hasKyselyEnded,
  isKyselyTransaction,
  runInKysely,
  watchKysely,
  type KyselyState,
} from '../transaction/query-builders.ts'

// Before 0.29, Kysely has one build for `import` and one for `require`. The manifest gives each its own build of this file.
trackKyselyBuilders(
  kysely.TransactionBuilder.prototype,
  (kysely as Partial<typeof kysely>).ControlledTransactionBuilder?.prototype,
)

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
    isRefusal: isKyselyRefusal,
    scopeOf: scopeOfKysely,
    watch: watchKysely,
    // A manually started transaction may be inside a savepoint, and does not report it.
    isCommittedWhole: (handle) => (handle as KyselyState).isCommitted === undefined,
    clientOf: runInKysely,
    ...(open === undefined
      ? {}
      : {
          lend(pool, work) {
            const database = open(pool as unknown as Pool)
            trackKysely(database)
            return database.transaction().execute(work)
          },
        }),
  })
}

export type { LibraryStorage } from './library.ts'
