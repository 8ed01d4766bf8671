import { createBus } from '@litebus/bus'
import { noTelemetry } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import { publishTwice } from '@litebus/example-orders-and-billing/publish-twice'
import { eventually } from '@litebus/integration-tests/services'
import pg from 'pg'
import type { QuickstartArguments } from './arguments.ts'
import { invoiceHandler } from './billing.ts'
import { demo, orderPlaced } from './demo-settings.ts'
import { openBroker } from './open-broker.ts'
import { placeAll } from './place-all.ts'
import type { Counts } from './report.ts'
import { sampleOrders } from './sample-orders.ts'
import { countEffects, countRolledBack, identicalBodies } from './verify.ts'
import { within } from './within.ts'
import { startWorker } from './worker-process.ts'
import type { WorkerNews } from './worker-news.ts'

/** Runs the main job with everything that can go wrong on the way, and counts. */
export async function runDemo(
  databaseUrl: string,
  { broker: brokerUrl }: QuickstartArguments,
  say: (line: string) => void,
): Promise<Counts> {
  await using resources = new AsyncDisposableStack()
  const broker = resources.use(await openBroker(brokerUrl))
  const pool = new pg.Pool({ connectionString: databaseUrl, max: 12 })
  resources.defer(() => pool.end())
  pool.on('error', () => undefined)
  await pool.query('create table quickstart_effects (message_id uuid, order_id text, attempt int)')

  let published = 0
  const shop = createBus({
    service: 'orders',
    storage: postgresStorage({ pool }),
    transport: publishTwice(broker.connect(), (count) => (published += count)),
    publishes: [orderPlaced],
    requireTransaction: true,
  })
  let delivered = 0
  const billing = createBus({
    service: 'billing',
    storage: postgresStorage({ pool }),
    transport: broker.connect(),
    handlers: [invoiceHandler()],
    // This instance only receives: the handler runs in worker processes, so that one of them can be killed.
    worker: { contracts: [] },
    telemetry: {
      ...noTelemetry,
      count({ name }, value, attributes) {
        if (name === 'litebus.consumer.settlements' && attributes?.['outcome'] === 'acked') delivered += value
      },
    },
  })
  resources.defer(async () => {
    await Promise.all([shop.stop(), billing.stop()])
  })
  await Promise.all([shop.start(), billing.start()])
  const { inbox } = billing.storage

  const orders = sampleOrders(demo.orders)
  say(`placing ${String(orders.length)} orders, each in one transaction with its message`)
  const { ids, rolledBack } = await placeAll(pool, shop, orders)
  say('one more transaction was rolled back')

  const inHandler = Promise.withResolvers<undefined>()
  const onNews = (news: WorkerNews): void => {
    if (news.kind !== 'began') return
    if (news.attempt > 1) say(`attempt ${String(news.attempt)} of ${news.orderId}`)
    if (news.orderId === demo.killedAt) inHandler.resolve(undefined)
  }
  const worker = new URL('worker.ts', import.meta.url)
  const env = { DATABASE_URL: databaseUrl }
  const first = resources.use(await startWorker(worker, { ...env, HANG_ON: demo.killedAt }, onNews))
  const firstPublish = { expectation: 'the broker to confirm a publish', timeoutMs: 60_000 }
  await eventually(() => {
    if (published === 0) throw new Error('none was confirmed')
  }, firstPublish)
  say('messages arrive, each published twice under the same id')
  const caught = Promise.race([inHandler.promise, first.ended])
  await within(60_000, `${demo.killedAt} to reach its handler`, caught)
  const killed = await first.kill()
  say(
    `worker ${String(first.pid)} was killed with ${String(killed)} while it handled ${demo.killedAt}, with more of its lease in hand`,
  )

  const second = resources.use(await startWorker(worker, env, onNews))
  say(`worker ${String(second.pid)} takes over when the first has been gone for 10 to 15 seconds`)
  const expectSettled = async (parked: number): Promise<number> => {
    const counts = await inbox.statusCounts()
    const waiting = counts.awaiting + counts.leased + counts.retryScheduled
    const settled = delivered === orders.length * 2 && waiting === 0 && counts.parked === parked
    if (settled) return counts.parked
    throw new Error(
      `${String(waiting)} waiting, ${String(counts.parked)} parked, ${String(delivered)} delivered`,
    )
  }
  const parked = await eventually(() => expectSettled(1), {
    expectation: 'everything but the poison message to be handled',
    // Longer than a lease, which ends even if nobody notices the crash.
    timeoutMs: 120_000,
  })
  say('one poison message is parked: UNKNOWN_CURRENCY')
  await second.stop()
  resources.use(await startWorker(worker, { ...env, KNOWS_CURRENCY: 'XTS' }, onNews))
  const { requeued } = await inbox.requeue({ failureCode: 'UNKNOWN_CURRENCY' })
  say('a worker with the fix is running, the poison message is requeued')
  await eventually(() => expectSettled(0), {
    expectation: 'the requeued message to be handled',
    timeoutMs: 60_000,
  })
  const silent = await countRolledBack(shop.storage.outbox, [rolledBack])
  if (silent === 1) say('no message came out of the transaction that was rolled back')

  const effects = await countEffects(pool, orders)
  return {
    placed: ids.size,
    rolledBack: silent,
    published,
    delivered,
    accepted: effects.rows,
    duplicatesAbsorbed: delivered - effects.rows,
    identicalBodies: await identicalBodies(inbox, ids, { orders, source: demo.queue }),
    workersKilled: killed === 'SIGKILL' ? 1 : 0,
    recovered: effects.recovered,
    parked,
    requeued,
    effects: effects.effects,
    repeatedEffects: effects.repeated,
    lost: effects.lost,
  }
}
