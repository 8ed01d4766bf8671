import { readFile } from 'node:fs/promises'
import { startMysqlNode, startPostgresNode } from '@litebus/integration-tests/services'
import { createConnection, type RowDataPacket } from 'mysql2/promise'
import pg from 'pg'
import { cpuMsOf } from '../harness/process-cpu.ts'
import { serverTotals } from '../live/server-totals.ts'

/** A server with durable commits, and with the tables `orders` and `invoices`. */
export interface Server {
  readonly url: string
  /** What it has done since it started. */
  readonly totals: () => Promise<{ readonly cpuMs: number; readonly statements: number }>
}

const tables = ['orders', 'invoices'].map((name) => `CREATE TABLE ${name} (id SERIAL PRIMARY KEY, at BIGINT)`)

/** MySQL's own defaults, where the servers of the tests have others. The binary log is on. */
const durable = {
  innodb_flush_log_at_trx_commit: '1',
  sync_binlog: '1',
  innodb_doublewrite: 'ON',
  innodb_file_per_table: 'ON',
  innodb_flush_method: 'O_DIRECT',
}

export async function startMysql(scope: AsyncDisposableStack): Promise<Server> {
  const node = scope.use(await startMysqlNode({ settings: durable }))
  const monitor = scope.adopt(await createConnection(node.url), (one) => one.end())
  const valueOf = async (sql: string): Promise<string> =>
    String((await monitor.query<RowDataPacket[]>(sql))[0][0]?.['Value'])
  for (const sql of ['CREATE DATABASE shop', 'USE shop', ...tables]) await monitor.query(sql)
  const pid = Number(await readFile(await valueOf(`SHOW VARIABLES LIKE 'pid_file'`), 'utf8'))
  return {
    url: new URL('/shop', node.url).href,
    totals: async () => ({
      statements: Number(await valueOf(`SHOW GLOBAL STATUS LIKE 'Questions'`)),
      cpuMs: cpuMsOf([pid]),
    }),
  }
}

export async function startPostgres(scope: AsyncDisposableStack): Promise<Server> {
  const settings = { fsync: 'on', shared_preload_libraries: 'pg_stat_statements' }
  const { url } = scope.use(await startPostgresNode({ settings }))
  const monitor = scope.adopt(new pg.Client(url), (client) => client.end())
  await monitor.connect()
  await monitor.query(['CREATE EXTENSION pg_stat_statements', ...tables].join(';'))
  return { url, totals: () => serverTotals(monitor) }
}
