/* `@litebus/storage-mysql/kysely` */
import { storageFor, type MysqlStorage } from '../mysql-storage.ts'
import { call, hook, invoke, memberOf } from '../transaction/hooks.ts'
import { bypassQueue, sendInKysely, trackBuilder } from '../transaction/kysely-handles.ts'
import { sizeOfPool, trackPool } from '../transaction/mysql2-gate.ts'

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
  hook(db, 'transaction', (begin) => trackBuilder(begin()))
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
