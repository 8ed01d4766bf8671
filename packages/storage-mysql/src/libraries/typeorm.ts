/* `@litebus/storage-mysql/typeorm` */
import { storageFor, type MysqlStorage } from '../mysql-storage.ts'
import { hook, invoke, memberOf } from '../transaction/hooks.ts'
import { checkOut, sizeOfPool } from '../transaction/mysql2-gate.ts'
import { trackCallbacks, type Beginning } from '../transaction/scopes.ts'

/** A `DataSource` of the type `mysql` or `mariadb`, on the driver `mysql2`. */
export interface TypeOrmDatabase<TManager> {
  /** Its driver. */
  readonly driver: object
  /** Its entity manager. */
  readonly manager: TManager
}

/** A transaction and its savepoints share one manager, which stands for its query runner. */
const how: Beginning = {
  keyOf: (manager) => memberOf(manager, 'queryRunner') as object,
  outerOf: (manager) =>
    memberOf(manager, 'queryRunner', 'isTransactionActive') === true ? how.keyOf(manager) : undefined,
}

/**
 * A storage that takes the transactions of TypeORM: the `manager` of `dataSource.transaction()`, or that of a query
 * runner. Handlers and `bus.transaction` get such a manager.
 */
export function typeOrmStorage<TManager extends object>(
  storage: MysqlStorage,
  dataSource: TypeOrmDatabase<TManager>,
): MysqlStorage<TManager> {
  const { driver } = dataSource
  hook(driver, 'obtainMasterConnection', async (obtain) => checkOut(await obtain(), driver))
  hook(dataSource, 'createEntityManager', (create, [runner]) => {
    const manager = create(runner)
    if (runner !== undefined) trackCallbacks(manager, 'transaction', how)
    return manager
  })
  return storageFor<TManager>(storage, {
    expected: 'the manager of dataSource.transaction(async (manager) => …) of TypeORM',
    entry: 'typeorm',
    sources: new WeakSet([driver]),
    pool: {
      key: driver,
      // With replication, transactions use the node MASTER of a cluster of pools.
      size: () =>
        sizeOfPool(memberOf(driver, 'pool') ?? memberOf(driver, 'poolCluster', '_nodes', 'MASTER', 'pool')),
    },
    keyOf: (manager) => how.keyOf(manager),
    send: (manager, sql) => invoke(manager, 'query', sql),
    transaction: (work, { isolation }) => invoke(dataSource, 'transaction', isolation.toUpperCase(), work),
  })
}

export type { MysqlStorage } from '../mysql-storage.ts'
