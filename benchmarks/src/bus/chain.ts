import { randomUUID } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import { createBus, type BusOptions } from '@litebus/bus'
import type { AnyMessageHandler, Transport, WriteOptions } from '@litebus/core'
import { postgresStorage, type PostgresTransaction } from '@litebus/storage-postgres'
import pg from 'pg'
import type { Side } from '../harness/benchmark.ts'
import { invoiceDue, invoiceHandler, type Invoices } from './one-insert.ts'

/** One configuration of the chain: outbox, broker, inbox, transactional handler. */
export interface ChainCase {
  readonly name: string
  /** Number of ordering keys: `Infinity` for one per message, 0 for none. */
  readonly keys: number
  readonly handler?: (onStart: (n: number) => void) => AnyMessageHandler<PostgresTransaction>
  readonly tuning?: Partial<BusOptions<PostgresTransaction>>
}

export interface ChainSetup {
  readonly databaseUrl: string
  /** The database without a delay, for filling the outbox. */
  readonly directUrl: string
  readonly transport: () => Transport
  readonly invoices: Invoices
  readonly messages: number
}

export interface Chain extends Side {
  /** Messages per second if eight senders commit them one by one, on the same cores. */
  liveRate(): Promise<number>
  /** Publishes at a steady rate. Returns p50 and p99 of the milliseconds from the call of commit to the handler. */
  latency(perSecond: number, count: number): Promise<readonly number[]>
}

/** Starts two services. A round commits a backlog in the outbox, and ends when all of its invoices are committed. */
export async function openChain(
  scope: AsyncDisposableStack,
  { name, keys, handler = invoiceHandler, tuning }: ChainCase,
  setup: ChainSetup,
): Promise<Chain> {
  const { databaseUrl: connection, transport, invoices, messages } = setup
  const id = randomUUID().slice(0, 8)
  const contract = { ...invoiceDue, stream: `orders-${id}` }
  const handledAt: number[] = []
  const handlers = [{ ...handler((n) => (handledAt[n] = performance.now())), contract }]
  const direct = scope.adopt(new pg.Client(setup.directUrl), (client) => client.end())
  const billing = scope.use(
    createBus({
      service: `billing-${id}`,
      storage: postgresStorage({ connection }),
      transport: transport(),
      handlers,
      ...tuning,
    }),
  )
  const orders = scope.use(
    createBus({
      service: `orders-${id}`,
      storage: postgresStorage({ connection }),
      transport: transport(),
      publishes: [contract],
      ...(tuning?.relay && { relay: tuning.relay }),
      ...(tuning?.encryption && { encryption: tuning.encryption }),
    }),
  )
  await Promise.all([direct.connect(), billing.start(), orders.start()])
  const keyOf = (n: number): WriteOptions => (keys === 0 ? {} : { orderingKey: String(n % keys) })
  const publish = (n: number, transaction: PostgresTransaction): Promise<unknown> =>
    orders.publish(contract, { n }, { ...keyOf(n), transaction })

  return {
    name,
    async prepare() {
      await invoices.clear()
      await direct.query('begin')
      for (let n = 0; n < messages; n++) await publish(n, direct)
    },
    async run() {
      await direct.query('commit')
      return invoices.untilCommitted(messages)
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
