import { setTimeout as delay } from 'node:timers/promises'
import { createBus, type BusOptions } from '@litebus/bus'
import { postgresStorage, type PostgresTransaction } from '@litebus/storage-postgres'
import { amqpTransport } from '@litebus/transport-amqp'
import pg from 'pg'
import { invoiceDue, invoiceHandler, type Invoices } from './one-insert.ts'

export interface ChainSetup {
  readonly databaseUrl: string
  readonly brokerUrl: string
  readonly tuning: Pick<BusOptions<PostgresTransaction>, 'worker' | 'relay'>
  readonly invoices: Invoices
  readonly messages: number
}

/** Outbox, RabbitMQ, inbox and a transactional handler, with one key per message. */
export interface Chain {
  /** Commits a backlog in the outbox, and resolves when all of its invoices are committed. */
  drainBacklog(): Promise<void>
  /** Messages per second if eight senders commit them one by one, on the same cores. */
  liveRate(): Promise<number>
  /** Publishes at a steady rate. Returns p50 and p99 of the milliseconds from the call of commit to the handler. */
  latency(perSecond: number, count: number): Promise<readonly number[]>
}

/** Starts two services in this process. */
export async function openChain(
  scope: AsyncDisposableStack,
  { databaseUrl: connection, brokerUrl, tuning, invoices, messages }: ChainSetup,
): Promise<Chain> {
  const contract = { ...invoiceDue, stream: 'orders' }
  const handledAt: number[] = []
  const handlers = [{ ...invoiceHandler((n) => (handledAt[n] = performance.now())), contract }]
  const parts = () => ({
    storage: postgresStorage({ connection }),
    transport: amqpTransport({ url: brokerUrl }),
    ...tuning,
  })
  const billing = scope.use(createBus({ ...parts(), service: 'billing', handlers }))
  const orders = scope.use(createBus({ ...parts(), service: 'orders', publishes: [contract] }))
  const direct = scope.adopt(new pg.Client(connection), (client) => client.end())
  await Promise.all([direct.connect(), billing.start(), orders.start()])
  const publish = (n: number, transaction: PostgresTransaction): Promise<unknown> =>
    orders.publish(contract, { n }, { orderingKey: String(n), transaction })

  return {
    async drainBacklog() {
      await invoices.clear()
      await direct.query('begin')
      for (let n = 0; n < messages; n++) await publish(n, direct)
      await direct.query('commit')
      await invoices.untilCommitted(messages)
    },
    async liveRate() {
      await invoices.clear()
      const startedAt = performance.now()
      let next = 0
      const send = async (): Promise<void> => {
        for (let n = next++; n < messages; n = next++)
          await orders.transaction((transaction) => publish(n, transaction))
      }
      await Promise.all(Array.from({ length: 8 }, send))
      await invoices.untilCommitted(messages)
      return Math.round((1000 * messages) / (performance.now() - startedAt))
    },
    async latency(perSecond, count) {
      await invoices.clear()
      const startedAt = performance.now()
      const commits: Promise<number>[] = []
      for (let n = 0; n < count; n++) {
        const waitMs = startedAt + (n * 1000) / perSecond - performance.now()
        if (waitMs > 0) await delay(waitMs)
        // On an overloaded machine the rate falls, instead of senders timing out in the pool.
        await commits.at(-1000)
        commits.push(
          orders.transaction((transaction) => publish(n, transaction).then(() => performance.now())),
        )
      }
      const committedAt = await Promise.all(commits)
      await invoices.untilCommitted(count)
      const times = committedAt.map((at, n) => (handledAt[n] ?? Number.NaN) - at).sort((a, b) => a - b)
      return [0.5, 0.99].map((share) => Math.round(times[Math.ceil(share * count) - 1] ?? Number.NaN))
    },
  }
}
