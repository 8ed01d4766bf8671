/* `@litebus/storage-mysql/mysql2` */
import { ArgumentError } from '@litebus/core'
import type { Pool, PoolConnection } from 'mysql2/promise'
import { storageFor, type MysqlStorage } from '../mysql-storage.ts'
import { hook, invoke, memberOf } from '../transaction/hooks.ts'
import { gateOf, seal, sizeOfPool, trackPool } from '../transaction/mysql2-gate.ts'

/** For each connection that a pool with promises has returned, the checkout that it stands for. */
const checkouts = new WeakMap<object, number | undefined>()

/**
 * A storage that takes the transactions of a `mysql2` pool: the connections from its `getConnection()`, between
 * `beginTransaction()` and `commit()`. Handlers and `bus.transaction` get connections of that pool.
 *
 * @param pool - A pool of `mysql2/promise`, or the result of one call of `pool.promise()`.
 */
export function mysql2Storage(storage: MysqlStorage, pool: Pool): MysqlStorage<PoolConnection> {
  const source = trackPool(pool)
  if (source === pool)
    throw new ArgumentError(
      'expected a pool with promises, found one with callbacks: pass pool.promise(), and take the connections for your transactions from that object',
    )
  // The pool lends the same connection again and again, but it wraps each checkout in a new object.
  hook(pool, 'getConnection', async (get) => {
    const handle = (await get()) as PoolConnection
    checkouts.set(handle, gateOf(handle.connection)?.checkout)
    return handle
  })
  return storageFor<PoolConnection>(storage, {
    expected: 'a connection from getConnection() of the pool that mysql2Storage was given',
    entry: 'mysql2',
    sources: new WeakSet([source]),
    pool: { key: source, size: () => sizeOfPool(source) },
    keyOf: (handle) => (checkouts.has(handle) ? handle : undefined),
    send(handle, sql) {
      if (checkouts.get(handle) === gateOf(memberOf(handle, 'connection'))?.checkout)
        return invoke(handle, 'query', sql)
      return Promise.reject(new Error('the connection was released, and the pool has lent it again'))
    },
    async transaction(work, { isolation }) {
      const connection = await pool.getConnection()
      try {
        await connection.query(`SET TRANSACTION ISOLATION LEVEL ${isolation}`)
        await connection.beginTransaction()
        await work(connection)
        await connection.commit()
      } catch (error) {
        await connection.rollback().catch(() => {
          connection.destroy()
        })
        throw error
      } finally {
        seal(connection)
        connection.release()
      }
    },
  })
}

export type { MysqlStorage } from '../mysql-storage.ts'
