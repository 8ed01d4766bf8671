import assert from 'node:assert/strict'
import { expect, test } from '@jest/globals'
import { silentLogger } from '@litebus/core'
import pg from 'pg'
import { createShopService, shopContracts, type ShopService } from '../../../fixtures/workers/shop.ts'
import { startWorker } from '../../../support/processes/worker-process.ts'
import { eventually } from '../../../support/services/eventually.ts'
import { describeServiceBrokers } from '../../../support/transports/service-brokers.ts'

const keys = ['order-1', 'order-2', 'order-3']

function openPool({ url }: { readonly url: string }): pg.Pool & AsyncDisposable {
  const pool = new pg.Pool({ connectionString: url, max: 20 })
  return Object.assign(pool, { [Symbol.asyncDispose]: () => pool.end() })
}

await describeServiceBrokers(
  'three services, two of them on one database,',
  ['postgres'],
  (open, { postgres }) => {
    test('handle each event once and in key order, through a crash and a deployment that adds subscriptions', async () => {
      await using broker = await open()
      await using ordersDatabase = await postgres.createDatabase()
      await using sharedDatabase = await postgres.createDatabase()
      await using ordersPool = openPool(ordersDatabase)
      await using pool = openPool(sharedDatabase)
      await pool.query('create table handled (id serial, handler text, key text, step int)')
      const { prefix, address } = broker
      const { placed, paid, viewed, returned, charge } = shopContracts(prefix)
      const warnings: unknown[] = []
      const warn = (...line: unknown[]): void => {
        if (!JSON.stringify(line).includes('MAIL_DOWN')) warnings.push(line)
      }
      const logger = { ...silentLogger, warn, error: warn }
      const create = async (name: ShopService) =>
        createShopService(name, {
          prefix,
          pool: name === 'orders' ? ordersPool : pool,
          transport: await broker.connect(logger),
          logger,
        })
      await using orders = await create('orders')
      await using billing = await create('billing')
      await using nextBilling = await create('billing')
      await using shipping = await create('shipping')
      await using newShipping = await create('new shipping')

      const expected = {
        billing: [] as number[],
        shipping: [] as number[],
        returns: [] as number[],
        charges: [0],
        mail: [] as number[],
      }
      let step = 0
      const publish = async (contract: typeof placed, ...handlers: readonly (keyof typeof expected)[]) => {
        step += 1
        for (const handler of handlers) expected[handler].push(step)
        await Promise.all(keys.map((key) => orders.publish(contract, { key, step }, { orderingKey: key })))
      }
      const trade = async (...alsoOnPaid: readonly 'shipping'[]) => {
        for (let round = 0; round < 3; round += 1) {
          await publish(placed, 'billing', 'shipping')
          await publish(viewed)
          await publish(paid, 'billing', ...alsoOnPaid)
        }
        await publish(placed, 'billing', 'shipping')
      }
      const expectHandled = async (): Promise<void> => {
        const { rows } = await pool.query<{ handler: string; key: string; step: number }>(
          'select * from handled order by id',
        )
        for (const key of keys) {
          const stepsOf = (handler: string) =>
            rows.filter((row) => row.key === key && row.handler === handler).map((row) => row.step)
          expect(
            Object.fromEntries(Object.keys(expected).map((handler) => [handler, stepsOf(handler)])),
          ).toEqual(expected)
        }
      }
      const until = (expectation: string) =>
        eventually(expectHandled, { expectation, timeoutMs: 60_000, intervalMs: 250 })

      await Promise.all([orders.start(), billing.start(), shipping.start()])
      for (const key of keys) await orders.send(charge, { key, step: 0 }, { orderingKey: key })
      // The first mail of each key waits an hour for its retry, and holds only the later mails.
      await publish(placed, 'billing', 'shipping', 'mail')
      await trade()
      await until('all events beside a failing group')
      expect(warnings).toEqual([])

      await billing.stop()
      if (address === undefined) await trade()
      else {
        await using doomed = await startWorker('shop-billing', {
          WORKER: JSON.stringify({ prefix, address, url: sharedDatabase.url }),
        })
        await trade()
        assert.equal(await doomed.ended, 'SIGKILL')
      }
      await Promise.all([nextBilling.start(), trade()])
      await until('all events after a crash')

      await newShipping.start()
      await publish(returned, 'returns')
      await trade('shipping')
      await until('all events beside an instance of the old release')
      await Promise.all([shipping.stop(), trade('shipping')])
      await until('all events after the deployment')
      await Promise.all([orders.stop(), nextBilling.stop(), newShipping.stop()])
      await expectHandled()
    }, 240_000)
  },
)
