import { setTimeout as delay } from 'node:timers/promises'
import { expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract, defineTransactionalHandler, silentLogger as logger } from '@litebus/core'
import { postgresStorage, trackTransactions, type PostgresTransaction } from '@litebus/storage-postgres'
import { amqpTransport } from '@litebus/transport-amqp'
import amqp from 'amqplib'
import pg from 'pg'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { until } from '../../../support/services/index.ts'
import { withPublishes } from '../../../support/transports/altered-transport.ts'

const placed = defineContract<{ key: number; n: number }>({ name: 'placed', version: 1, stream: 'orders' })
const keys = [0, 1, 2, 3, 4, 5]
const patiently = { timeoutMs: 120_000, intervalMs: 50 }

await describeWithServices(
  'a crash of the database of two relays under load',
  ['postgres', 'startPostgresNode', 'startPgbouncer', 'rabbitmq'],
  ({ postgres, startPostgresNode, startPgbouncer, rabbitmq }) => {
    it.each(['directly', 'behind PgBouncer'])(
      'neither loses, repeats nor reorders an effect, if they connect %s',
      async (route) => {
        await using scope = new AsyncDisposableStack()
        // With a slow WAL writer, the crash loses the commits that have not waited for their flush.
        const node = scope.use(
          await startPostgresNode({ settings: { synchronous_commit: 'on', wal_writer_delay: '10s' } }),
        )
        const url =
          route === 'directly'
            ? node.url
            : scope.use(await startPgbouncer(node.url, { server_login_retry: '1' })).url
        const billingUrl = scope.use(await postgres.createDatabase()).url
        const broker = scope.use(await rabbitmq.createVhost()).url
        const openPool = (connectionString: string) =>
          scope.adopt(
            trackTransactions(new pg.Pool({ connectionString }))
              .on('error', () => undefined)
              .on('connect', (client) => client.on('error', () => undefined)),
            (pool) => pool.end(),
          )
        const [orders, billing] = [openPool(url), openPool(billingUrl)]
        await orders.query('create table orders (key int, n int, primary key (key, n))')
        await billing.query('create table effects (key int, n int, at serial)')
        const bill = defineTransactionalHandler<{ key: number; n: number }, PostgresTransaction>({
          contract: placed,
          async handle({ key, n }, { transaction }) {
            await transaction.query('insert into effects values ($1, $2)', [key, n])
          },
        })
        const common = () => ({ transport: amqpTransport({ url: broker, logger }), logger })
        const receiver = scope.use(
          createBus({
            ...common(),
            service: 'billing',
            storage: postgresStorage({ connection: billingUrl, logger }),
            handlers: [bill],
          }),
        )
        const senders = [0, 1].map(() =>
          scope.use(
            createBus({
              ...common(),
              service: 'shop',
              storage: postgresStorage({ connection: url, listen: node.url, logger }),
              publishes: [placed],
              relay: { leaseMs: 5000 },
            }),
          ),
        )
        for (const bus of [receiver, ...senders]) await bus.start()

        /** The instances take turns for each key. The application commits the events of odd keys, and the bus the others. */
        const place = async (key: number, n: number): Promise<void> => {
          const bus = senders[n % 2] as (typeof senders)[number]
          const order = async (transaction: PostgresTransaction) => {
            await transaction.query('insert into orders values ($1, $2)', [key, n])
            await bus.publish(placed, { key, n }, { transaction, orderingKey: String(key) })
          }
          if (key % 2 === 0) return bus.transaction(order)
          const client = await orders.connect()
          try {
            await client.query('begin')
            await order(client)
            await client.query('commit')
            client.release()
          } catch (error) {
            client.release(true)
            throw error
          }
        }
        let [committed, isOpen] = [0, true]
        const load = Promise.all(
          keys.map(async (key) => {
            for (let n = 0; isOpen; n += 1) {
              await place(key, n).then(
                () => (committed += 1),
                () => undefined,
              )
              // Some keys keep a backlog, and others are alone and claimed.
              await delay(40 + 50 * key)
            }
          }),
        )
        const endLoad = async () => {
          isOpen = false
          await load
        }
        scope.defer(endLoad)
        for (let crashes = 0; ; crashes += 1) {
          const goal = committed + 100
          await until(() => committed >= goal, patiently)
          if (crashes === 3) break
          await node.kill()
          await node.start()
        }
        await endLoad()

        const isEmpty = async (pool: pg.Pool, table: string) =>
          (await pool.query(`select from ${table}`)).rowCount === 0
        const expected = (await orders.query('select key, n from orders order by key, n')).rows
        const effects = async () =>
          (await billing.query<object>('select key, n from effects order by key, at')).rows
        await until(() => isEmpty(orders, 'litebus_shop.outbox_queue'), patiently)
        await until(async () => (await effects()).length >= expected.length, patiently)
        await until(() => isEmpty(billing, 'litebus_billing.inbox_queue'), patiently)
        expect(expected.length).toBeGreaterThanOrEqual(committed)
        expect(await effects()).toEqual(expected)
      },
      300_000,
    )
  },
)

await describeWithServices(
  'a crash of the database between two events of a key',
  ['startPostgresNode', 'rabbitmq'],
  ({ startPostgresNode, rabbitmq }) => {
    it('leaves the newest event of each key last on the broker', async () => {
      await using scope = new AsyncDisposableStack()
      const node = scope.use(
        await startPostgresNode({ settings: { synchronous_commit: 'on', wal_writer_delay: '10s' } }),
      )
      const broker = scope.use(await rabbitmq.createVhost()).url
      const pool = scope.adopt(
        new pg.Pool({ connectionString: node.url }).on('error', () => undefined),
        (one) => one.end(),
      )
      const rowsIn = async (table: string) => (await pool.query(`select from litebus_shop.${table}`)).rowCount
      let confirm = Promise.withResolvers<undefined>()
      const published: number[] = []
      const bus = scope.use(
        createBus({
          service: 'shop',
          logger,
          storage: postgresStorage({ connection: node.url, logger }),
          publishes: [placed],
          // The broker has the second event of a key, but its confirm does not reach the relay until the test lets it.
          transport: withPublishes(amqpTransport({ url: broker, logger }), (publish) => async (messages) => {
            const outcomes = await publish(messages)
            for (const { body } of messages) {
              const { key, n } = JSON.parse(Buffer.from(body).toString()) as { key: number; n: number }
              if (n !== 2) continue
              published.push(key)
              await confirm.promise
            }
            return outcomes
          }),
        }),
      )
      await bus.start()
      const connection = scope.adopt(await amqp.connect(broker), (one) => one.close())
      const channel = await connection.createChannel()
      await channel.assertQueue('observer')
      await channel.bindQueue('observer', 'orders.events', '#')

      for (const key of [0, 1]) {
        await bus.transaction(async () => {
          for (const n of [1, 2]) await bus.publish(placed, { key, n }, { orderingKey: String(key) })
        })
        await until(
          async () => published.includes(key) && (await rowsIn('outbox_done')) === 2 * key + 1,
          patiently,
        )
        await node.kill()
        await node.start()
        confirm.resolve(undefined)
        await until(async () => (await rowsIn('outbox_queue').catch(() => undefined)) === 0, patiently)
        confirm = Promise.withResolvers()
      }

      const last = new Map<number, number>()
      for (let got = await channel.get('observer'); got !== false; got = await channel.get('observer')) {
        const { key, n } = JSON.parse(got.content.toString()) as { key: number; n: number }
        last.set(key, n)
      }
      expect(Object.fromEntries(last)).toEqual({ 0: 2, 1: 2 })
    }, 300_000)
  },
)
