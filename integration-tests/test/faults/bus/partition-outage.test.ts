import { setTimeout as sleep } from 'node:timers/promises'
import { expect, it } from '@jest/globals'
import { createBus, partitionedStorage } from '@litebus/bus'
import {
  defineContract,
  defineHandler,
  defineTransactionalHandler,
  silentLogger as logger,
} from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { defineSaga } from '@litebus/saga'
import { postgresStorage, type PostgresTransaction } from '@litebus/storage-postgres'
import { amqpTransport } from '@litebus/transport-amqp'
import pg from 'pg'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { startPostgresNode, startTcpProxy, until } from '../../../support/services/index.ts'

/** The long run lets the saga timeouts expire on the real clock. */
const isLong = process.env['LITEBUS_LONG'] === '1'
const patience = { timeoutMs: 180_000, intervalMs: 500 }
const tenants = ['a1', 'b1', 'b2', 'c1']
/** The order of the tenant b1 that is paid during the outage, and whose timeout then expires. */
const lateOrder = 4

const placed = defineContract<number>({ name: 'placed', version: 1, stream: 'orders' })
const charge = defineContract<number>({ name: 'charge', version: 1, receiver: 'billing' })
const paid = defineContract<number>({ name: 'paid', version: 1, stream: 'orders' })
const shipped = defineContract<number>({ name: 'shipped', version: 1 })
const cancelled = defineContract<number>({ name: 'cancelled', version: 1 })

const checkout = defineSaga({
  state: defineContract<number>({ name: 'checkout', version: 1 }),
  timeouts: {
    async unpaid(order, saga) {
      await saga.send(cancelled, order)
      saga.complete()
      return order
    },
  },
  steps: ({ start, on }) => [
    start(placed, {
      key: String,
      async handle(order, saga) {
        await saga.send(charge, order)
        saga.setTimeout('unpaid', { afterMs: isLong ? 60_000 : 3_600_000 })
        return order
      },
    }),
    on(paid, {
      key: String,
      async handle(order, _, saga) {
        await saga.send(shipped, order)
        saga.complete()
        return order
      },
      late: (_, order) => order,
    }),
  ],
})

async function numbers(url: string, text: string, values: unknown[] = []): Promise<number[]> {
  const client = new pg.Client(url)
  await client.connect()
  return (await client.query<{ n: number }>(text, values).finally(() => client.end())).rows.map(({ n }) => n)
}

await describeWithServices('one of three servers', ['rabbitmq'], ({ rabbitmq }) => {
  it('is down under traffic: the other tenants ship meanwhile, and no paid order is cancelled', async () => {
    await using vhost = await rabbitmq.createVhost()
    await using a = await startPostgresNode()
    await using b = await startPostgresNode()
    await using c = await startPostgresNode()
    await using wayToB = await startTcpProxy({ port: b.port })
    const urls: Record<string, string> = { a: a.url, b: wayToB.through(b.url), c: c.url }
    for (const url of Object.values(urls))
      await numbers(url, 'create table effect (position serial, tenant text, kind text, n integer)')
    const effects = (tenant: string, kind: string) =>
      numbers(
        urls[tenant.charAt(0)] ?? '',
        'select n from effect where tenant = $1 and kind = $2 order by position',
        [tenant, kind],
      )
    const countWrapped = async (table: string) =>
      (await numbers(a.url, `select from litebus_shop.${table} where group_name = 'litebus-unplaced'`)).length
    const untilEnded = async (some: readonly string[], count: number) => {
      for (const tenant of some)
        await until(
          async () =>
            (await effects(tenant, 'shipped')).length + (await effects(tenant, 'cancelled')).length >= count,
          patience,
        )
    }
    const instance = () =>
      createBus({
        service: 'shop',
        storage: partitionedStorage({
          partitions: Object.fromEntries(
            Object.entries(urls).map(([name, connection]) => [name, postgresStorage({ connection, logger })]),
          ),
          home: 'a',
          partitionOf: (tenantId) => tenantId[0],
          duringOutage: 'keepInHome',
        }),
        transport: amqpTransport({ url: vhost.url, logger }),
        sagas: [checkout],
        sends: [charge],
        handlers: [placed, shipped, cancelled].map((contract) =>
          defineTransactionalHandler<number, PostgresTransaction>({
            contract,
            async handle(n, { transaction, tenantId }) {
              await transaction.query('insert into effect (tenant, kind, n) values ($1, $2, $3)', [
                tenantId,
                contract.name,
                n,
              ])
            },
          }),
        ),
        logger,
      })
    await using first = instance()
    await using second = instance()
    let isLateOrderCharged = false
    await using billing = createBus({
      service: 'billing',
      storage: postgresStorage({ connection: c.url, logger }),
      transport: amqpTransport({ url: vhost.url, logger }),
      publishes: [placed, paid],
      handlers: [
        defineHandler({
          contract: charge,
          // Delayed, so that some payments are under way when the server dies.
          async handle(order, { publish, tenantId }) {
            if (tenantId === 'b1' && order === lateOrder) isLateOrderCharged = true
            else await publish(paid, order, { afterMs: 1000 })
          },
        }),
      ],
      logger,
    })
    await Promise.all([first.start(), second.start()])
    await billing.start()

    const orders: number[] = []
    const closing = new AbortController()
    const traffic = (async () => {
      while (!closing.signal.aborted) {
        const message = orders.push(orders.length + 1)
        await billing.publishBatch(
          placed,
          tenants.map((tenantId) => ({ message, options: { tenantId, orderingKey: 'k' } })),
        )
        await sleep(400)
        // On an overloaded machine, a fixed rate would build a backlog of its own.
        await untilEnded(['a1', 'c1'], message - 5)
      }
    })()
    try {
      await untilEnded(tenants, 3)
      await until(() => isLateOrderCharged, patience)
      await b.kill()
      wayToB.refuse()
      await untilEnded(['a1', 'c1'], orders.length + 3)
      // It waits in home behind the orders of its key.
      await billing.publish(paid, lateOrder, { tenantId: 'b1', orderingKey: 'k' })
      if (isLong) await sleep(180_000)
      await untilEnded(['a1', 'c1'], orders.length + 3)
      expect(await Promise.all([first.health(), second.health()])).toMatchObject([
        { status: 'up' },
        { status: 'up' },
      ])
      expect(JSON.stringify(await createOperations({ storage: first.storage, logger }).doctor())).toMatch(
        /wait for the partition of their tenant[^.]*b1/u,
      )

      await b.start()
      // The earlier orders have ended, so the oldest timer is that of the late one.
      const expired = await numbers(
        b.url,
        `update litebus_shop.timer set due_at = now() where (key, tenant) = (
        select key, tenant from litebus_shop.timer where tenant = 'b1' and fired_at is null order by set_at limit 1) returning 1 as n`,
      )
      expect(expired).toHaveLength(1)
      wayToB.accept()
      await untilEnded(tenants, orders.length)
      await until(async () => {
        await untilEnded(tenants, orders.length + 3)
        return (await countWrapped('inbox_message')) === 0
      }, patience)
    } finally {
      closing.abort()
      await traffic
    }
    await untilEnded(tenants, orders.length)
    for (const tenant of tenants) {
      expect(await effects(tenant, 'cancelled')).toEqual([])
      expect(await effects(tenant, 'placed')).toEqual(orders)
      expect((await effects(tenant, 'shipped')).sort((x, y) => x - y)).toEqual(orders)
    }
  }, 900_000)
})
