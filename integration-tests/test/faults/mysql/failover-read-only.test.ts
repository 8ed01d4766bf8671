import { afterAll, beforeAll, describe, expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import {
  defineContract,
  defineTransactionalHandler,
  silentLogger,
  type TransactionalContext,
} from '@litebus/core'
import { mysqlStorage, type MysqlTransaction } from '@litebus/storage-mysql'
import { mysql2Storage } from '@litebus/storage-mysql/mysql2'
import { createPool } from 'mysql2/promise'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { until } from '../../../support/services/index.ts'
import { startMysqlCluster, type MysqlCluster } from '../../../support/services/mysql/start-mysql-cluster.ts'

const ship = defineContract<string>({ name: 'ship', version: 1 })
const patiently = { expectation: 'a recovery', timeoutMs: 60_000, intervalMs: 200 }

/** A service whose handler records its attempt. The first run of an order that ends with "held" waits for `resume`. */
async function startService(scope: AsyncDisposableStack, url: string, service: 'own' | 'pooled') {
  const log: string[] = []
  const note = (...line: unknown[]) => void log.push(JSON.stringify(line))
  const held = new Set<string>()
  let pause = Promise.withResolvers<undefined>()
  const handler = defineTransactionalHandler({
    contract: ship,
    async handle(id, { transaction, attempt }: TransactionalContext<MysqlTransaction>) {
      if (id.endsWith('held') && held.size < held.add(id).size) await pause.promise
      await transaction.query('INSERT INTO shipment VALUES (?, ?, ?)', [service, id, attempt])
    },
  })
  const own = mysqlStorage({ connection: url, isolation: 'read committed' })
  const pool = scope.adopt(createPool(url), (one) => one.end())
  const logger = { ...silentLogger, warn: note, error: note }
  const options = { service, handlers: [handler], logger }
  const bus = scope.use(
    service === 'own'
      ? createBus({ ...options, storage: own })
      : createBus({ ...options, storage: mysql2Storage(own, pool) }),
  )
  await bus.start()
  // A pool that has been in use holds several connections to the source.
  await Promise.all([1, 2, 3].map(() => pool.query('DO 0')))
  const resume = () => {
    pause.resolve(undefined)
    pause = Promise.withResolvers()
  }
  return { service, bus, log, held, resume }
}

await describeWithServices('an instance on a read-only server', ['startMysqlNode'], ({ startMysqlNode }) => {
  describe.each(['MySQL', 'MariaDB'] as const)('of %s', (flavour) => {
    // The tests share the servers and the services, since a start is slow. The second test ends the replication.
    const scope = new AsyncDisposableStack()
    let cluster: MysqlCluster
    const services: Awaited<ReturnType<typeof startService>>[] = []
    beforeAll(async () => {
      cluster = scope.use(await startMysqlCluster(startMysqlNode, flavour))
      await cluster.onSource('CREATE TABLE shipment (service VARCHAR(9), id VARCHAR(20), attempt INT)')
      for (const service of ['own', 'pooled'] as const)
        services.push(await startService(scope, cluster.url, service))
    }, 240_000)
    afterAll(() => scope.disposeAsync())

    /**
     * Makes the source read-only while a handler of each service is running, and waits until both have noticed it. That
     * run counts as an attempt, as after a broken connection. No other attempt may be used up.
     */
    async function demote(phase: string): Promise<void> {
      for (const { bus, held, log } of services) {
        await bus.send(ship, `${phase} held`, { orderingKey: phase })
        await until(() => held.has(`${phase} held`))
        await bus.send(ship, `${phase} waiting`, { orderingKey: phase })
        log.length = 0
      }
      await cluster.setReadOnly(true)
      for (const { bus, log, resume } of services) {
        resume()
        await until(() => log.join().includes('read-only'), patiently)
        await expect(bus.send(ship, `${phase} refused`)).rejects.toThrow('connect to the source')
        const { status, parts } = await bus.health()
        expect([status, parts[0]]).toMatchObject(['down', { name: 'storage', error: 'STORE_UNAVAILABLE' }])
      }
    }
    /** Waits until each service has shipped `count` orders of a phase, and returns them with their attempts. */
    async function shipments(query: MysqlCluster['onSource'], phase: string, count: number) {
      const read = () => query(`SELECT * FROM shipment WHERE id LIKE '${phase} %' ORDER BY service, id`)
      await until(async () => (await read()).length >= count * services.length, patiently)
      return read()
    }
    const inEachService = (attempts: Record<string, number>) =>
      services.flatMap(({ service }) =>
        Object.entries(attempts).map(([id, attempt]) => ({ service, id, attempt })),
      )
    async function untilHealthy(): Promise<void> {
      for (const { bus } of services) await until(async () => (await bus.health()).status === 'up', patiently)
    }

    it('reports it, and goes on when the server is writable again', async () => {
      await demote('back')
      await cluster.setReadOnly(false)
      expect(await shipments(cluster.onSource, 'back', 2)).toEqual(
        inEachService({ 'back held': 2, 'back waiting': 1 }),
      )
      await untilHealthy()
    }, 240_000)

    it('follows its address to the new source, although the old one keeps the connections open', async () => {
      await demote('moved')
      await cluster.promote()
      cluster.moveAddress()
      // Nothing calls the services, so they have to notice the new source by themselves.
      for (const { service } of services) {
        await using sender = createBus({
          ...{ service, storage: mysqlStorage({ connection: cluster.url, isolation: 'read committed' }) },
          ...{ sends: [ship], logger: silentLogger },
        })
        await sender.prepare()
        await sender.send(ship, 'moved later')
      }
      expect(await shipments(cluster.onReplica, 'moved', 3)).toEqual(
        inEachService({ 'moved held': 2, 'moved later': 1, 'moved waiting': 1 }),
      )
      await untilHealthy()
    }, 240_000)
  })
})
