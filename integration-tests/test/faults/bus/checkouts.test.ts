import { expect, test } from '@jest/globals'
import { createBus, sendBatch, type LiteBus } from '@litebus/bus'
import { silentLogger as logger } from '@litebus/core'
import { postgresStorage, type PostgresTransaction } from '@litebus/storage-postgres'
import pg from 'pg'
import { checkoutServices, deadlineMs } from '../../../fixtures/workers/checkout.ts'
import { startWorker } from '../../../support/processes/worker-process.ts'
import { eventually } from '../../../support/services/eventually.ts'
import { describeServiceBrokers } from '../../../support/transports/service-brokers.ts'

const isLong = process.env.LITEBUS_LONG === '1'
const orders = Array.from({ length: isLong ? 1000 : 100 }, (_, n) => n)
const kinds = ['early', 'withdrawn', 'punctual', 'punctual', 'late']
const ofKind = (...wanted: string[]) => orders.filter((n) => wanted.includes(String(kinds[n % kinds.length])))

await describeServiceBrokers(
  `${String(orders.length)} checkouts across three services`,
  ['postgres'],
  (open, { postgres }) => {
    test('end once and add up, through crashes, duplicates, an outage past the deadline and a new state version', async () => {
      await using scope = new AsyncDisposableStack()
      const broker = scope.use(await open())
      const { url } = scope.use(await postgres.createDatabase())
      const pool = scope.adopt(new pg.Pool({ connectionString: url }), (opened) => opened.end())
      await pool.query(`create table ends (n int, outcome text); create table stock (n int, amount int);
        create table money (n int, amount int, idempotency_key uuid unique)`)
      const { prefix, address } = broker
      const { services, placed, withdrawn, pay } = checkoutServices(prefix, pool)
      const start = async (name: keyof typeof services, diesAt?: string) =>
        scope.use(
          await startWorker('checkout-worker', {
            WORKER: JSON.stringify({ name, prefix, url, address, diesAt }),
          }),
        )
      const clientOf = async (name: keyof typeof services) =>
        scope.use(
          createBus({
            ...services[name],
            sendOnly: true,
            storage: postgresStorage({ pool }),
            transport: await broker.connect(logger),
            logger,
          }),
        )
      const send = (bus: LiteBus<PostgresTransaction>, contract: typeof pay, some: number[]) =>
        sendBatch(
          bus,
          contract,
          some.map((message) => ({ message })),
        )
      const until = (expectation: string, check: () => Promise<void>) =>
        eventually(check, { expectation, timeoutMs: 120_000, intervalMs: 250 })
      const untilRows = (from: string, { length }: readonly number[]) =>
        until(`the rows of ${from}`, async () => {
          expect((await pool.query(`select from ${from}`)).rowCount).toBe(length)
        })
      const untilIdle = (store: LiteBus<PostgresTransaction>['storage']['outbox']) =>
        until(`an idle ${store.axis}`, async () => {
          expect(await store.statusCounts()).toMatchObject({
            awaiting: 0,
            leased: 0,
            retryScheduled: 0,
            parked: 0,
          })
        })

      const names = ['shop', 'stock', 'billing'] as const
      const doomed = await Promise.all(
        names.map(async (name) => ({ name, worker: await start(name, 'write') })),
      )
      const [shop, billing] = [await clientOf('shop'), await clientOf('billing')]
      await send(billing, pay, ofKind('early'))
      await send(shop, withdrawn, ofKind('withdrawn'))
      await send(shop, placed, [...orders, ...orders])
      const [secondShop] = await Promise.all(
        doomed.map(async ({ name, worker }) => {
          expect(await worker.ended).toBe('SIGKILL')
          return start(name)
        }),
      )
      await untilRows('stock where amount = 1', orders)
      await untilRows('ends', ofKind('early', 'withdrawn'))

      await secondShop?.kill()
      await send(billing, pay, ofKind('punctual'))
      await untilIdle(billing.storage.inbox)
      await untilIdle(billing.storage.outbox)
      await shop.storage.advanceTime?.(deadlineMs)
      const [oldShop, newShop] = await Promise.all([start('shop'), start('newShop', 'refund')])
      await untilRows('ends', orders)
      await oldShop.kill()

      await send(billing, pay, ofKind('withdrawn', 'late'))
      expect(await newShop.ended).toBe('SIGKILL')
      await start('newShop')
      for (const ledger of ['money', 'stock'])
        await untilRows(`${ledger} where amount = -1`, ofKind('withdrawn', 'late'))
      for (const store of [billing.storage.outbox, shop.storage.inbox, shop.storage.outbox])
        await untilIdle(store)

      const { rows } =
        await pool.query(`select n, outcome, (select sum(amount)::int from stock s where s.n = e.n) as stock,
        (select sum(amount)::int from money m where m.n = e.n) as money from ends e order by n`)
      const outcomes = ['paid', 'withdrawn', 'paid', 'paid', 'unpaid']
      expect(rows).toEqual(
        orders.map((n) => {
          const outcome = outcomes[n % outcomes.length]
          return { n, outcome, stock: Number(outcome === 'paid'), money: Number(outcome === 'paid') }
        }),
      )
    }, 480_000)
  },
  isLong ? ['RabbitMQ', 'Kafka'] : ['RabbitMQ'],
)
