import { createBus, type MessageBus } from '@litebus/bus'
import { defineHandler } from '@litebus/core'
import { publishTwice } from '@litebus/example-orders-and-billing/publish-twice'
import { eventually } from '@litebus/integration-tests/services'
import { mysqlStorage, type MysqlTransaction } from '@litebus/storage-mysql'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import { demo, orderPlaced } from '../demo-settings.ts'
import { sampleOrders } from '../sample-orders.ts'
import { within } from '../within.ts'
import { startWorker, type WorkerProcess } from '../worker-process.ts'
import { createTables } from './tables.ts'

/**
 * Takes the orders through duplicates, a killed worker and a poison message.
 *
 * @throws Error unless each order ends with exactly one invoice.
 */
export async function runDemo(
  connection: string,
  resources: AsyncDisposableStack,
  say: (line: string) => void,
): Promise<void> {
  if (!connection.startsWith('mysql://'))
    throw new Error('expected MYSQL_URL to be a URL such as mysql://app:secret@127.0.0.1:3306/shop')
  const tables = resources.use(await createTables(connection))
  const { prefix } = tables
  const broker = memoryBroker()

  let published = 0
  const shop = resources.use(
    createBus({
      service: 'orders',
      storage: mysqlStorage({ connection, tablePrefix: `${prefix}orders_`, isolation: 'read committed' }),
      transport: publishTwice(memoryTransport({ broker }), (count) => (published += count)),
      publishes: [orderPlaced],
      requireTransaction: true,
    }),
  )
  const billing = resources.use(
    createBus({
      service: 'billing',
      storage: mysqlStorage({ connection, tablePrefix: `${prefix}billing_`, isolation: 'read committed' }),
      transport: memoryTransport({ broker }),
      handlers: [defineHandler({ contract: orderPlaced, handle: () => undefined })],
      // This instance only receives: the handler runs in worker processes, so that one of them can be killed.
      worker: { contracts: [] },
    }),
  )
  await billing.start()
  await shop.start()
  const { inbox } = billing.storage

  await placeOrders(shop, `${prefix}orders`)
  await shop.drain()
  await billing.drain()
  say(`${String(demo.orders)} orders were placed with their events, and one more was rolled back`)
  say(`the broker has confirmed ${String(published)} messages, since each was published twice`)

  const inHandler = Promise.withResolvers<undefined>()
  const start = async (env: Readonly<Record<string, string>>): Promise<WorkerProcess> =>
    resources.use(
      await startWorker(new URL('worker.ts', import.meta.url), { ...env, PREFIX: prefix }, (news) => {
        if (news.kind === 'began' && news.orderId === demo.killedAt) inHandler.resolve(undefined)
      }),
    )
  const settle = (parked: number): Promise<void> =>
    eventually(
      async () => {
        const counts = await inbox.statusCounts()
        const waiting = counts.awaiting + counts.leased + counts.retryScheduled
        if (waiting > 0 || counts.parked !== parked)
          throw new Error(`${String(waiting)} waiting, ${String(counts.parked)} parked`)
      },
      // Longer than a lease, which ends even if nobody notices the crash.
      { expectation: 'the messages to be handled', timeoutMs: 120_000 },
    )

  const first = await start({ HANG_ON: demo.killedAt })
  await within(
    60_000,
    `${demo.killedAt} to reach its handler`,
    Promise.race([inHandler.promise, first.ended]),
  )
  say(`a worker was killed with ${String(await first.kill())} after it wrote the invoice of ${demo.killedAt}`)

  const second = await start({})
  say('another worker takes over when the first has been gone for about ten seconds')
  await settle(1)
  await second.stop()

  await start({ KNOWS_CURRENCY: 'XTS' })
  const { requeued } = await inbox.requeue({ failureCode: 'UNKNOWN_CURRENCY' })
  say(`${String(requeued)} poison message was parked, and is requeued for a worker with the fix`)
  await settle(0)

  const { orders, invoices, lost } = await tables.count()
  say(`orders ${String(orders)}, invoices ${String(invoices)}, lost ${String(lost)}`)
  if (orders !== demo.orders || invoices !== orders || lost > 0)
    throw new Error(`expected ${String(demo.orders)} orders with one invoice each`)
}

/** Writes each order and its event in one transaction. The transaction of one further order is rolled back. */
async function placeOrders(shop: MessageBus<MysqlTransaction>, table: string): Promise<void> {
  const cancelled = new Error('the order was cancelled')
  for (const [index, { orderId, body }] of sampleOrders(demo.orders + 1).entries())
    await shop
      .transaction(async (transaction) => {
        await transaction.query('INSERT INTO ?? VALUES (?)', [table, orderId])
        await shop.publish(orderPlaced, { orderId }, { transaction, body })
        if (index === demo.orders) throw cancelled
      })
      .catch((error: unknown) => {
        if (error !== cancelled) throw error
      })
}
