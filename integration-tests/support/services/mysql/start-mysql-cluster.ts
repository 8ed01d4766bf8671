import { until } from '../eventually.ts'
import { startTcpProxy } from '../tcp-proxy.ts'
import { queryMysql } from './query-mysql.ts'
import type { MysqlFlavour, startMysqlNode } from './start-mysql-node.ts'

/** The words in which the two servers differ. */
const dialects = {
  MySQL: {
    ...{ source: 'source', replica: 'replica', change: 'CHANGE REPLICATION SOURCE' },
    readOnly: 'super_read_only',
    // By default, the replica gives up after ten attempts to reconnect.
    retries: { retry_count: 100_000 },
    settings: { plugin_load: 'semisync_source.so;semisync_replica.so' },
  },
  MariaDB: {
    ...{ source: 'master', replica: 'slave', change: 'CHANGE MASTER' },
    readOnly: 'read_only',
    retries: {},
    settings: {},
  },
}

export type MysqlCluster = Awaited<ReturnType<typeof startMysqlCluster>>

/**
 * Starts a source and a semi-synchronous replica, with the settings that the manual asks for. `url` logs in to the database
 * `shop` as the user `app`, who has no privilege to write to a read-only server. It leads to the replica after `moveAddress`.
 */
export async function startMysqlCluster(startNode: typeof startMysqlNode, flavour: MysqlFlavour) {
  await using scope = new AsyncDisposableStack()
  const words = dialects[flavour]
  const semiSync = `rpl_semi_sync_${words.source}`
  const start = async (settings: Record<string, string>) => {
    const durable = { log_bin: 'log', sync_binlog: '1', innodb_flush_log_at_trx_commit: '1' }
    const roomy = { max_connections: '400' }
    return scope.use(
      await startNode({ flavour, settings: { ...words.settings, ...durable, ...roomy, ...settings } }),
    )
  }
  const source = await start({
    server_id: '1',
    [`${semiSync}_enabled`]: 'ON',
    [`${semiSync}_wait_point`]: 'AFTER_SYNC',
    [`${semiSync}_timeout`]: '4294967295',
  })
  const replica = await start({ server_id: '2', [`rpl_semi_sync_${words.replica}_enabled`]: 'ON' })
  const link = scope.use(await startTcpProxy({ port: source.port }))
  const address = scope.use(await startTcpProxy({ port: source.port }))
  const origin = { host: "'127.0.0.1'", port: link.port, user: "'root'", connect_retry: 1, ...words.retries }
  const terms = Object.entries(origin).map(([name, value]) => `${words.source}_${name} = ${String(value)}`)
  await replica.ctl([`${words.change} TO ${terms.join()}`, 'START REPLICA', 'SET GLOBAL read_only = ON'])
  const status = async (name: string): Promise<number> =>
    Number((await queryMysql(source.url, `SHOW GLOBAL STATUS LIKE '${semiSync}_${name}'`))[0]?.Value)
  await until(async () => (await status('clients')) === 1)
  await source.ctl([
    'CREATE DATABASE shop',
    'CREATE USER app@localhost',
    'GRANT ALL ON shop.* TO app@localhost',
  ])
  const inShop = (url: string): string => url.replace(/mysql$/u, 'shop')
  const resources = scope.move()
  return {
    source,
    url: inShop(address.through(source.url)).replace('root@', 'app@'),
    onSource: (sql: string) => queryMysql(inShop(source.url), sql),
    onReplica: (sql: string) => queryMysql(inShop(replica.url), sql),
    /** A status variable of semi-synchronous replication on the source, such as `wait_sessions`. */
    status,
    async setReadOnly(isReadOnly: boolean) {
      await source.ctl([isReadOnly ? `SET GLOBAL ${words.readOnly} = ON` : 'SET GLOBAL read_only = OFF'])
    },
    /** From now on, each commit on the source waits for the replica in vain. */
    cutOff() {
      link.refuse()
      link.cut()
    },
    reconnect() {
      link.accept()
    },
    /** Lets the replica apply what it has received, and makes it writable. */
    async promote() {
      await replica.ctl(['STOP REPLICA IO_THREAD'])
      await until(async () => {
        const [row = {}] = await queryMysql(replica.url, 'SHOW REPLICA STATUS')
        const { Replica_SQL_Running_State: state = row.Slave_SQL_Running_State } = row
        return String(state).includes('has read all relay log')
      })
      await replica.ctl(['STOP REPLICA', 'SET GLOBAL read_only = OFF'])
    },
    /** Leads new connections to the replica. Those that are open stay with the source. */
    moveAddress() {
      address.redirect(replica.port)
    },
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  }
}
