/* `@litebus/storage-mysql/sequelize` */
import { storageFor, type MysqlStorage } from '../mysql-storage.ts'
import { call, hook, invoke, memberOf } from '../transaction/hooks.ts'
import { checkOut } from '../transaction/mysql2-gate.ts'
import { trackCallbacks } from '../transaction/scopes.ts'

/** A `Sequelize` object of version 6 or 7, with the dialect `mysql`. */
export type SequelizeDatabase<TTransaction> =
  | { startUnmanagedTransaction(): Promise<TTransaction> }
  | { readonly startUnmanagedTransaction?: undefined; transaction(): Promise<TTransaction> }

/** A storage that takes the transactions of Sequelize. Handlers and `bus.transaction` get a `Transaction` of it. */
export function sequelizeStorage<TTransaction extends object>(
  storage: MysqlStorage,
  sequelize: SequelizeDatabase<TTransaction>,
): MysqlStorage<TTransaction> {
  const isVersion6 = memberOf(sequelize, 'pool') === undefined
  const [lender, method] = isVersion6 ? ['connectionManager', 'getConnection'] : ['pool', 'acquire']
  hook(memberOf(sequelize, lender), method, async (acquire, values) =>
    checkOut(await acquire(...values), sequelize),
  )
  trackCallbacks(sequelize, 'transaction', {
    keyOf: (transaction) => transaction as object,
    outerOf(_, [options]) {
      const outer = memberOf(options, 'transaction')
      if (isVersion6) return outer
      const mode =
        memberOf(options, 'nestMode') ?? memberOf(sequelize, 'options', 'defaultTransactionNestMode')
      if (mode !== 'savepoint') return undefined
      return outer ?? call(sequelize, 'getCurrentClsTransaction')
    },
  })
  return storageFor<TTransaction>(storage, {
    expected: 'the transaction of sequelize.transaction(async (transaction) => …) of Sequelize',
    entry: 'sequelize',
    sources: new WeakSet([sequelize]),
    pool: {
      key: sequelize,
      size() {
        const pool = isVersion6 ? memberOf(sequelize, lender, 'pool') : memberOf(sequelize, lender)
        return memberOf(memberOf(pool, 'write') ?? pool, 'maxSize')
      },
    },
    keyOf: (transaction) =>
      typeof memberOf(transaction, 'afterCommit') === 'function' ? transaction : undefined,
    send: (transaction, sql) =>
      invoke(sequelize, 'query', sql, { transaction, type: 'RAW', logging: false, retry: { max: 0 } }),
    transaction(work, { isolation }) {
      const level = { isolationLevel: isolation.toUpperCase() }
      // Version 7 would otherwise reuse a transaction that it finds in the async context.
      return invoke(
        sequelize,
        'transaction',
        { ...level, ...(!isVersion6 && { nestMode: 'separate' }) },
        work,
      )
    },
  })
}

export type { MysqlStorage } from '../mysql-storage.ts'
