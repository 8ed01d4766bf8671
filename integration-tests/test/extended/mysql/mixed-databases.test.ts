import { expect, test } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract, defineHandler, handlersFor, silentLogger as logger } from '@litebus/core'
import { mysqlStorage } from '@litebus/storage-mysql'
import { postgresStorage } from '@litebus/storage-postgres'
import { eventually } from '../../../support/services/eventually.ts'
import { describeServiceBrokers } from '../../../support/transports/service-brokers.ts'

await describeServiceBrokers(
  'a service on MySQL and one on PostgreSQL',
  ['mysql', 'postgres'],
  (open, { mysql, postgres }) => {
    test('exchange events and commands in both directions, in the order of their key', async () => {
      await using broker = await open()
      await using ofShop = await mysql.createDatabase()
      await using ofBilling = await postgres.createDatabase()
      const [shopName, billingName] = [`${broker.prefix}shop`, `${broker.prefix}billing`]
      const placed = defineContract<string>({ name: 'placed', version: 1, stream: shopName })
      const ship = defineContract<string>({ name: 'ship', version: 1, receiver: shopName })
      const paid = defineContract<string>({ name: 'paid', version: 1, stream: billingName })
      const charge = defineContract<string>({ name: 'charge', version: 1, receiver: billingName })
      const key = { orderingKey: 'Žofie 🐎' }
      const shipped: string[] = []
      const onMysql = mysqlStorage({ connection: ofShop.url, isolation: 'read committed' })
      const onPostgres = postgresStorage({ connection: ofBilling.url })

      // Each order crosses the broker four times: as the event `placed`, the event `paid`, and then as two commands.
      await using shop = createBus({
        service: shopName,
        storage: onMysql,
        transport: await broker.connect(logger),
        publishes: [placed],
        sends: [charge],
        handlers: [
          handlersFor(onMysql).defineTransactionalHandler({
            contract: paid,
            async handle(order, context) {
              await context.send(charge, order, key)
            },
          }),
          defineHandler({ contract: ship, handle: (order) => void shipped.push(order) }),
        ],
        logger,
      })
      await using billing = createBus({
        service: billingName,
        storage: onPostgres,
        transport: await broker.connect(logger),
        publishes: [paid],
        sends: [ship],
        handlers: [
          handlersFor(onPostgres).defineTransactionalHandler({
            contract: placed,
            async handle(order, context) {
              await context.publish(paid, order, key)
            },
          }),
          handlersFor(onPostgres).defineTransactionalHandler({
            contract: charge,
            async handle(order, context) {
              await context.send(ship, order, key)
            },
          }),
        ],
        logger,
      })
      await shop.start()
      await billing.start()

      const orders = ['first', '山田 太郎', "it's \\ 🐎"]
      for (const order of orders)
        await shop.transaction((transaction) => shop.publish(placed, order, { ...key, transaction }))

      await eventually(
        () => {
          expect(shipped).toEqual(orders)
        },
        { expectation: 'the orders to be shipped', timeoutMs: 90_000 },
      )
    }, 150_000)
  },
  ['RabbitMQ', 'Kafka', 'SNS with SQS', 'Service Bus'],
)
