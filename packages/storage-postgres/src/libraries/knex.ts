/* `@litebus/storage-postgres/knex` */
import createKnex from 'knex'
import type { PostgresStorage } from '../storage-type.ts'
import type { TransactionWatch } from '../transaction/library-client.ts'
import { storageFor, type LibraryStorage } from './library.ts'
import { isKnexRefusal } from './refusals.ts'
import { isKnexTransaction, runInKnex } from '../transaction/query-builders.ts'
import { scopeOfKnex, trackKnex } from '../transaction/tracking/knex.ts'
import { notifyWatches, watchStatements } from './transaction-watch.ts'

// Without a connection, this instance loads no driver and opens no pool. It only reveals the class of the dialect.
trackKnex(createKnex({ client: 'pg' }).client as object)

/** The `trx` of `knex.transaction(async (trx) => …)`. */
export interface KnexTransaction {
  /** Distinguishes a transaction from a `knex` instance. */
  isCompleted(): boolean
  /** Runs SQL. */
  raw(sql: string, bindings: never): PromiseLike<unknown>
}

/** The application's `knex`. */
export interface KnexDatabase<TTransaction> {
  /** Runs work in a transaction. */
  transaction(
    work: (transaction: TTransaction) => Promise<void>,
    config?: { readonly connection?: unknown },
  ): Promise<void>
}

/**
 * Stores that take the transactions of Knex.
 *
 * @param knex - The application's `knex`, for transactional handlers: they get a transaction of it.
 */
export function knexStorage<TTransaction extends KnexTransaction = KnexTransaction>(
  storage: PostgresStorage,
  knex?: KnexDatabase<TTransaction>,
): LibraryStorage<TTransaction> {
  return storageFor<TTransaction>(storage, {
    expected: 'the trx of knex.transaction(async (trx) => …) of Knex',
    isTransaction: isKnexTransaction,
    hasEnded: (handle) => handle.isCompleted(),
    isRefusal: isKnexRefusal,
    scopeOf: scopeOfKnex,
    clientOf: runInKnex,
    isCommittedWhole: (handle) =>
      (handle as { readonly parentTransaction?: unknown }).parentTransaction === undefined,
    watch: watchKnex,
    ...(knex === undefined ? {} : { lend: (pool, work) => knex.transaction(work, { connection: pool }) }),
  })
}

/** The client of one transaction: it reports the statements of nested ones as well. */
interface TransactionClient {
  on(event: 'query', listener: (query: { readonly sql?: unknown }) => void): unknown
}

const watchedClients = new WeakSet<TransactionClient>()

/** Watches statements, since a Knex transaction does not expose whether a nested one is open. */
function watchKnex(handle: KnexTransaction): TransactionWatch {
  const { client } = handle as unknown as { readonly client: TransactionClient }
  if (!watchedClients.has(client)) {
    watchedClients.add(client)
    client.on('query', ({ sql }) => {
      notifyWatches(client, sql)
    })
  }
  return watchStatements(client)
}

export type { LibraryStorage } from './library.ts'
