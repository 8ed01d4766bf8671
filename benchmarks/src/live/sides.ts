/* One instance of each library: it sends in a transaction with one insert, and handles with one insert. */
import type { PostgresTransaction } from '@litebus/storage-postgres'
import pg from 'pg'
import type { Db, Job } from 'pg-boss'
import { inTransaction } from '../harness/in-transaction.ts'

/** The message. */
interface Order {
  /** When its transaction began, in milliseconds of a clock that all processes share. */
  readonly at: number
  readonly note: string
}

interface Setting {
  readonly url: string
  readonly brokerUrl: string
  /** Called at the start of the handler. */
  readonly onStart: (order: Order) => void
}

type PlaceOrder = (order: Order) => Promise<unknown>

const insertOrder = 'insert into orders values ($1)'

/** Sends in a transaction that the application commits. */
export function inOwnTransaction(
  url: string,
  send?: (transaction: pg.PoolClient, order: Order) => Promise<unknown>,
  pool: pg.Pool = new pg.Pool({ connectionString: url }),
): PlaceOrder {
  return (order) =>
    inTransaction(pool, async (client) => {
      await client.query(insertOrder, [order.at])
      await send?.(client, order)
    })
}

const insert = 'insert into invoices values ($1)'

async function liteBus(
  { url, brokerUrl, onStart }: Setting,
  kind: 'bus-job' | 'job' | 'event',
): Promise<PlaceOrder> {
  const isEvent = kind === 'event'
  const { createBus } = await import('@litebus/bus')
  const { defineContract, defineTransactionalHandler, silentLogger: logger } = await import('@litebus/core')
  const { postgresStorage, trackTransactions } = await import('@litebus/storage-postgres')
  const { amqpTransport } = await import('@litebus/transport-amqp')
  const contract = defineContract<Order>({ name: 'order', version: 1, ...(isEvent && { stream: 'orders' }) })
  const parts = () => ({
    logger,
    storage: postgresStorage({ connection: url, logger }),
    ...(isEvent && { transport: amqpTransport({ url: brokerUrl, logger }) }),
  })
  const billing = createBus({
    ...parts(),
    service: 'billing',
    handlers: [
      defineTransactionalHandler<Order, PostgresTransaction>({
        contract,
        async handle(order, { transaction }) {
          onStart(order)
          await transaction.query(insert, [order.at])
        },
      }),
    ],
  })
  await billing.start()
  const shop = isEvent ? createBus({ ...parts(), service: 'shop', publishes: [contract] }) : undefined
  await shop?.start()
  const send = (transaction: PostgresTransaction, order: Order): Promise<unknown> =>
    shop?.publish(contract, order, { transaction, orderingKey: String(order.at) }) ??
    billing.send(contract, order, { transaction })
  if (kind !== 'bus-job')
    return inOwnTransaction(url, send, trackTransactions(new pg.Pool({ connectionString: url })))
  return (order) =>
    billing.transaction(async (transaction) => {
      await transaction.query(insertOrder, [order.at])
      await send(transaction, order)
    })
}

/** Each starts an instance with eight handler slots. Libraries are loaded on demand, so that a process has only its own. */
export const sides: Readonly<Record<string, (setting: Setting) => Promise<PlaceOrder>>> = {
  'bus-job': (setting) => liteBus(setting, 'bus-job'),
  job: (setting) => liteBus(setting, 'job'),
  async 'graphile-worker'({ url, onStart }) {
    const { run, Logger } = await import('graphile-worker')
    await run({
      connectionString: url,
      logger: new Logger(() => () => undefined),
      noHandleSignals: true,
      concurrency: 8,
      taskList: {
        async order(order, helpers) {
          onStart(order as Order)
          await helpers.query(insert, [(order as Order).at])
        },
      },
    })
    return inOwnTransaction(url, (transaction, order) =>
      transaction.query("select graphile_worker.add_job('order', $1)", [order]),
    )
  },
  async 'pg-boss'({ url, onStart }) {
    const { PgBoss } = await import('pg-boss')
    const boss = await new PgBoss(url).start()
    await boss.createQueue('order')
    await boss.work(
      'order',
      {
        localConcurrency: 8,
        batchSize: 100,
        burstWhenBatchFull: true,
        pollingIntervalSeconds: 0.5,
        transactional: true,
      },
      async (jobs: Job<Order>[], transaction: Db) => {
        for (const { data } of jobs) {
          onStart(data)
          await transaction.executeSql(insert, [data.at])
        }
      },
    )
    return inOwnTransaction(url, (transaction, order) =>
      boss.send('order', order, { db: { executeSql: (text, values) => transaction.query(text, values) } }),
    )
  },
  event: (setting) => liteBus(setting, 'event'),
}
