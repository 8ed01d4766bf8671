/* `@litebus/storage-postgres/knex` */
import type { PostgresStorage } from '../postgres-storage.ts'
import type { RunInLibrary, TransactionWatch } from '../transaction/library-client.ts'
import { storageFor, type LibraryStorage } from './library.ts'
import { isKnexTransaction } from '../transaction/query-builders.ts'
import { notifyWatches, watchStatements } from './transaction-watch.ts'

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

/** Whether a transaction of Knex on PostgreSQL has not ended. */
export function isOpenKnex(handle: KnexTransaction): boolean {
  return isKnexTransaction(handle) && !handle.isCompleted()
}

/** Sends SQL in a transaction of Knex, converting `$n` placeholders to `?` with one binding each. */
export function runInKnex(handle: KnexTransaction): RunInLibrary {
  return (text, values) => {
    const bindings: unknown[] = []
    const sql = text.replaceAll(/\?|\$(\d+)/g, (_, place: string | undefined) => {
      if (place === undefined) return String.raw`\?`
      bindings.push(values[Number(place) - 1])
      return '?'
    })
    return handle.raw(sql, bindings as never).then((result) => (result as { rows: object[] }).rows)
  }
}

export type { LibraryStorage } from './library.ts'
