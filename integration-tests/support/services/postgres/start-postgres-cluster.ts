import pg from 'pg'
import { until } from '../eventually.ts'
import { startTcpProxy } from '../tcp-proxy.ts'
import type { startPostgresNode as startNode } from './start-postgres-node.ts'

/** Starts a primary and its standby. Clients use `url`, which leads to the standby after `failOver`. */
export async function startPostgresCluster(startPostgresNode: typeof startNode) {
  await using scope = new AsyncDisposableStack()
  const primary = scope.use(await startPostgresNode({ settings: { max_connections: '300' } }))
  const link = scope.use(await startTcpProxy({ port: primary.port }))
  const settings = { max_connections: '300', primary_conninfo: link.through(primary.url) }
  const standby = scope.use(await startPostgresNode({ standbyOf: primary, settings }))
  const address = scope.use(await startTcpProxy({ port: primary.port }))
  const query = async (url: string, text: string) => {
    const client = new pg.Client(url).on('error', () => undefined)
    await client.connect()
    const { rows } = await client.query<[string]>({ text, rowMode: 'array' }).finally(() => client.end())
    return rows.map(([value]) => value)
  }
  const resources = scope.move()
  return {
    primary,
    url: address.through(primary.url),
    onPrimary: (text: string) => query(primary.url, text),
    onStandby: (text: string) => query(standby.url, text),
    async requireStandby() {
      await query(primary.url, "alter system set synchronous_standby_names = '*'")
      await query(primary.url, 'select pg_reload_conf()')
      const synchronous = "select 1 from pg_stat_replication where sync_state = 'sync'"
      await until(async () => (await query(primary.url, synchronous)).length > 0, {
        timeoutMs: 90_000,
        expectation: 'the standby to connect',
      })
    },
    loseAnswerTo: (request: RegExp) => address.loseAnswerTo(request),
    cutOff() {
      link.refuse()
      link.cut()
    },
    reconnect() {
      link.accept()
    },
    async promote() {
      await primary.kill()
      await standby.ctl(['promote', '--wait'])
    },
    failOver: () => {
      address.redirect(standby.port)
    },
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  }
}
