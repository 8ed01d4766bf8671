/* `@litebus/storage-mysql/knex` */
import { storageFor, type MysqlStorage } from '../mysql-storage.ts'
import { hook, invoke, memberOf } from '../transaction/hooks.ts'
import { checkOut, sizeOfPool } from '../transaction/mysql2-gate.ts'
import { trackCallbacks, type Beginning } from '../transaction/scopes.ts'

/** The result of `knex({ client: 'mysql2' })`. */
export interface KnexDatabase<TTransaction> {
  /** Its dialect and pool. */
  readonly client: object
  /** Only its type is used, which names the transaction. */
  transactionProvider(): () => Promise<TTransaction>
}

/** A storage that takes the transactions of Knex. Handlers and `bus.transaction` get the `trx` of that instance. */
export function knexStorage<TTransaction extends object>(
  storage: MysqlStorage,
  knex: KnexDatabase<TTransaction>,
): MysqlStorage<TTransaction> {
  const { client } = knex
  const root = memberOf(knex, 'context')
  hook(client, 'acquireConnection', async (acquire) => checkOut(await acquire(), client))
  const how: Beginning = {
    keyOf: (trx) => memberOf(trx, 'context') as object,
    outerOf: (context) => (context === root ? undefined : context),
    isSerial: true,
    onHandle(trx) {
      trackCallbacks(how.keyOf(trx), 'transaction', how)
    },
  }
  trackCallbacks(root, 'transaction', how)
  return storageFor<TTransaction>(storage, {
    expected: 'the trx of knex.transaction(async (trx) => …) of Knex',
    entry: 'knex',
    sources: new WeakSet([client]),
    pool: {
      key: client,
      size() {
        // The option `connectionPool` replaces the pool of Knex, for example with one of mysql2.
        const given = memberOf(client, 'config', 'connectionPool')
        return sizeOfPool(memberOf(given, 'pool') ?? given) ?? memberOf(client, 'pool', 'max')
      },
    },
    keyOf: (trx) => (memberOf(trx, 'isTransaction') === true ? how.keyOf(trx) : undefined),
    send: (trx, sql) => invoke(trx, 'raw', sql),
    transaction: (work, { isolation }) => invoke(knex, 'transaction', work, { isolationLevel: isolation }),
  })
}

export type { MysqlStorage } from '../mysql-storage.ts'
