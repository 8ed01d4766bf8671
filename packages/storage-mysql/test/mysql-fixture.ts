import { setTimeout as pass } from 'node:timers/promises'
import type { Scope } from '@litebus/conformance'
import { createPool, type PoolConnection } from 'mysql2/promise'
import { queryMysql } from '../../../integration-tests/support/services/mysql/query-mysql.ts'
import { startTcpProxy } from '../../../integration-tests/support/services/tcp-proxy.ts'
import { mysqlStorage } from '../src/index.ts'
import { mysql2Storage } from '../src/libraries/mysql2.ts'
import { namesOf } from '../src/sql/names.ts'

/** Deletes the rows of a migrated database, which takes a hundredth of the time of creating its tables. */
async function emptyTables(url: string): Promise<void> {
  const tables = namesOf('', 'litebus_').all.filter((name) => !/(?:mutex|migration)$/.test(name))
  await queryMysql(url, tables.map((name) => `DELETE FROM ${name}`).join(';'))
}

/** The fixture of all suites of the kit. The caller's transactions are REPEATABLE READ, with a snapshot from their start. */
export async function openFixture(url: string, scope: Scope, leaseOnWrite = false) {
  await emptyTables(url)
  const pool = createPool({ uri: url, connectionLimit: 30 })
  scope.defer(() => pool.end())
  const another = () =>
    Promise.resolve(
      scope.use(
        mysql2Storage(mysqlStorage({ connection: url, leaseOnWrite, isolation: 'read committed' }), pool),
      ),
    )
  const storage = await another()
  async function connect(): Promise<PoolConnection> {
    const connection = await pool.getConnection()
    scope.defer(() => {
      connection.destroy()
    })
    return connection
  }
  return {
    ...{ storage, inbox: storage.inbox, outbox: storage.outbox, another, skewed: another },
    pass: (ms: number) => pass(ms),
    now: () => performance.now(),
    withoutTransaction: connect,
    async begin() {
      const transaction = await connect()
      await transaction.query('START TRANSACTION WITH CONSISTENT SNAPSHOT')
      const end = (how: 'commit' | 'rollback') => () =>
        transaction[how]().finally(() => {
          transaction.release()
        })
      return { transaction, commit: end('commit'), rollback: end('rollback') }
    },
    async disconnectable() {
      const { hostname: host, port } = new URL(url)
      const proxy = scope.use(await startTcpProxy({ host, port: Number(port) }))
      const { inbox, outbox } = scope.use(
        mysqlStorage({ connection: proxy.through(url), ownerTimeoutMs: 2000, isolation: 'read committed' }),
      )
      return {
        inbox,
        outbox,
        disconnect() {
          proxy.refuse()
          proxy.cut()
        },
        reconnect() {
          proxy.accept()
        },
      }
    },
  }
}
