/* `@litebus/storage-mysql/kysely` */
import { storageFor, type MysqlStorage } from '../mysql-storage.ts'
import { memberOf } from '../transaction/hooks.ts'
import { sendInKysely } from '../transaction/kysely-handles.ts'
import { trackPool } from '../transaction/mysql2-gate.ts'

/** A `Kysely` object. */
export interface KyselyDatabase<TTransaction> {
  /** Begins a transaction. */
  transaction(): { execute(work: (transaction: TTransaction) => Promise<void>): Promise<void> }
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
  return storageFor<TTransaction>(storage, {
    expected: 'the trx of db.transaction().execute(async (trx) => …) of Kysely',
    remedy: 'pass its database and the pool of its dialect to kyselyStorage(storage, db, pool)',
    sources: new WeakSet([trackPool(pool)]),
    keyOf: (trx) => (memberOf(trx, 'isTransaction') === true ? trx : undefined),
    send: sendInKysely,
    transaction: (work) => db.transaction().execute(work),
  })
}

export type { MysqlStorage } from '../mysql-storage.ts'
