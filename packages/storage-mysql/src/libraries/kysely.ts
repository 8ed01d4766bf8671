/* `@litebus/storage-mysql/kysely` */
import { storageFor, type MysqlStorage } from '../mysql-storage.ts'
import { call, hook, invoke, memberOf } from '../transaction/hooks.ts'
import { bypassQueue, sendInKysely } from '../transaction/kysely-handles.ts'
import { sizeOfPool, trackPool } from '../transaction/mysql2-gate.ts'
import { trackCallbacks } from '../transaction/scopes.ts'

/** A `Kysely` object. */
export interface KyselyDatabase<TTransaction> {
  /** Begins a transaction. */
  transaction(): { execute(work: (transaction: TTransaction) => Promise<void>): Promise<void> }
}

/** Kysely queues the statements of a transaction, and its COMMIT overtakes them. The scope makes it wait for a ticket. */
function track(builder: unknown): unknown {
  for (const name of ['setIsolationLevel', 'setAccessMode'])
    if (memberOf(builder, name) !== undefined) hook(builder, name, (set, values) => track(set(...values)))
  trackCallbacks(builder, 'execute', { keyOf: (trx) => trx as object, outerOf: () => undefined })
  return builder
}

/**
 * A storage that takes the transactions of Kysely. Handlers and `bus.transaction` get the `trx` of that database.
 *
 * @param pool - The `mysql2` pool that its `MysqlDialect` was given. Kysely does not show it.
 */
export function kyselyStorage<TTransaction extends object>(
  storage: MysqlStorage,
  db: KyselyDatabase<TTransaction>,
  pool: object,
): MysqlStorage<TTransaction> {
  hook(db, 'transaction', (begin) => track(begin()))
  const source = trackPool(pool)
  return storageFor<TTransaction>(storage, {
    expected: 'the trx of db.transaction().execute(async (trx) => …) of Kysely',
    entry: 'kysely',
    sources: new WeakSet([source]),
    pool: { key: source, size: () => sizeOfPool(source) },
    keyOf: (trx) => (memberOf(trx, 'isTransaction') === true ? trx : undefined),
    send: sendInKysely,
    transaction(work, { isolation }) {
      const plain = db.transaction()
      const builder = call(plain, 'setIsolationLevel', isolation)
      return invoke(builder, 'execute', (trx: TTransaction) => bypassQueue(trx).then(() => work(trx)))
    },
  })
}

export type { MysqlStorage } from '../mysql-storage.ts'
