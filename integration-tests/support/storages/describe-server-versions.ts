/* What has to work on every version of MySQL and MariaDB that the manual names. */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals'
import { createBus, defineWorkflow, sendSignal } from '@litebus/bus'
import { defineContract, defineJob, handlersFor } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { mysqlStorage } from '@litebus/storage-mysql'
import { mysql2Storage } from '@litebus/storage-mysql/mysql2'
import { createPool } from 'mysql2/promise'
import { recordingLogger } from '../../../packages/storage-mysql/test/recording-logger.ts'
import { registerKit } from '../../../packages/storage-mysql/test/register-kit.ts'
import { until } from '../services/eventually.ts'
import { mysqlDatabases } from '../services/mysql/mysql-databases.ts'
import { queryMysql } from '../services/mysql/query-mysql.ts'
import { startMysqlNode, type MysqlFlavour } from '../services/mysql/start-mysql-node.ts'
import { testedServers } from '../services/mysql/tested-servers.ts'
import type { RunningService } from '../services/service-definition.ts'
import { spread } from '../spread.ts'

const checkout = defineJob<{ order: number }>({ name: 'checkout', version: 1 })
const paid = defineContract<{ cents: number }>({ name: 'paid', version: 1 })
const progress = defineContract<{ order: number; stage: string }>({ name: 'progress', version: 1 })

/** An instance of a shop, which uses its own pool. Each order waits for its payment, and passes two stages in order. */
async function openShop(connection: string, logger: ReturnType<typeof recordingLogger>) {
  await using scope = new AsyncDisposableStack()
  const pool = scope.adopt(createPool(connection), (own) => own.end())
  const storage = mysql2Storage(mysqlStorage({ connection, isolation: 'read committed' }), pool)
  const workflow = defineWorkflow({
    contract: checkout,
    storage,
    async handle({ order }, { transactionalStep, receive }) {
      const payment = await receive('payment', paid, { timeoutMs: 600_000 })
      const cents = payment.state === 'received' ? payment.payload.cents : 0
      await transactionalStep('book', async ({ transaction }) => {
        await transaction.query('UPDATE orders SET cents = cents + ? WHERE id = ?', [cents, order])
        for (const stage of ['packed', 'shipped'])
          await bus.send(progress, { order, stage }, { transaction, orderingKey: String(order) })
      })
    },
  })
  const tracking = handlersFor(storage).defineTransactionalHandler({
    contract: progress,
    async handle({ order, stage }, { transaction }) {
      await transaction.query("UPDATE orders SET stages = CONCAT(stages, ' ', ?) WHERE id = ?", [
        stage,
        order,
      ])
    },
  })
  const bus = scope.use(createBus({ service: 'shop', storage, handlers: [workflow, tracking], logger }))
  await bus.start()
  const owned = scope.move()
  return { bus, [Symbol.asyncDispose]: () => owned.disposeAsync() }
}

type ServerName = keyof typeof testedServers

/** Every version runs the shop. A case of the conformance kit runs on one of them, or on `withLeaseOnWrite` with that option. */
export function describeServerVersions(flavour: MysqlFlavour, withLeaseOnWrite?: ServerName): void {
  const names = (Object.keys(testedServers) as ServerName[]).filter((name) => name.startsWith(flavour))
  const servers = new Map<ServerName, RunningService>()
  const running = new AsyncDisposableStack()
  let count = 0
  beforeAll(async () => {
    for (const name of names) {
      const prefix = await testedServers[name]()
      const node = running.use(
        await startMysqlNode({ flavour, prefix, settings: { max_connections: '500' } }),
      )
      servers.set(name, running.use(mysqlDatabases(node.url, () => Promise.resolve())))
    }
  }, 900_000)
  afterAll(() => running.disposeAsync())
  const open = (name: ServerName, prefix?: string) =>
    (servers.get(name) as RunningService).openSpace(`test_${String((count += 1))}`, prefix)

  describe('the conformance kit', () => {
    const variants = names.map((server) => ({ name: server as string, server, leaseOnWrite: false }))
    if (withLeaseOnWrite !== undefined)
      variants.push({
        name: `${withLeaseOnWrite} with leaseOnWrite`,
        server: withLeaseOnWrite,
        leaseOnWrite: true,
      })
    describe.each(spread(variants))('on $name', ({ server, leaseOnWrite }) => {
      registerKit({ migratedDatabase: (prefix = 'litebus_') => open(server, prefix) }, { leaseOnWrite })
    })
  })

  describe.each(names)('%s', (name) => {
    it('is the version that runs', async () => {
      await using database = await open(name)
      const [row] = await queryMysql(database.url, 'SELECT VERSION() AS version')
      expect(String(row?.version).split('.').slice(0, 2).join('.')).toBe(name.split(' ')[1])
    })

    it('runs a shop with two instances', async () => {
      await using database = await open(name)
      const { url } = database
      await queryMysql(
        url,
        "CREATE TABLE orders (id INT PRIMARY KEY, cents INT DEFAULT 0, stages VARCHAR(99) DEFAULT 'new')",
      )
      const logger = recordingLogger()
      await using first = await openShop(url, logger)
      await using second = await openShop(url, logger)
      const orders = Array.from({ length: 20 }, (_, index) => index + 1)
      for (const order of orders) {
        const [seller, bank] = order % 2 === 0 ? [first.bus, second.bus] : [second.bus, first.bus]
        const { id } = await seller.transaction(async (transaction) => {
          await transaction.query('INSERT INTO orders (id) VALUES (?)', [order])
          return seller.send(checkout, { order }, { transaction })
        })
        await sendSignal(bank, paid, { cents: 100 * order }, { job: checkout, id })
        await bank.schedule(
          progress,
          { order, stage: 'reviewed' },
          { key: String(order), afterMs: 3_600_000 },
        )
        await seller.cancel(progress, { key: String(order) })
      }
      const read = () => queryMysql(url, 'SELECT * FROM orders ORDER BY id')
      await until(async () => (await read()).every(({ stages }) => String(stages).split(' ').length >= 3))
      expect(await read()).toEqual(
        orders.map((id) => ({ id, cents: 100 * id, stages: 'new packed shipped' })),
      )
      const operations = createOperations({
        storage: first.bus.storage,
        credentials: { application: ['another'] },
      })
      expect((await operations.doctor()).filter(({ severity }) => severity === 'error')).toEqual([])
    })
  })
}
