import { setTimeout as delay } from 'node:timers/promises'
import { createBus } from '@litebus/bus'
import { serveConsole } from '@litebus/console'
import { eventually } from '@litebus/integration-tests/services'
import { postgresStorage } from '@litebus/storage-postgres'
import pg from 'pg'
import type { QuickstartArguments } from './arguments.ts'
import { createBilling, refund } from './console-billing.ts'
import { orderPlaced } from './demo-settings.ts'
import { openBroker } from './open-broker.ts'

/** Runs two services with traffic, dead letters, a blocked key and waiting workflows, and serves the console until `stopped` resolves. */
export async function runConsoleDemo(
  connection: string,
  { broker: brokerUrl }: QuickstartArguments,
  say: (line: string) => void,
  stopped: Promise<undefined>,
): Promise<void> {
  await using resources = new AsyncDisposableStack()
  const broker = resources.use(await openBroker(brokerUrl))
  const failsOnce = new Set<string>()
  const billing = createBilling(connection, broker.connect(), failsOnce)
  const shop = createBus({
    service: 'orders',
    storage: postgresStorage({ connection }),
    transport: broker.connect(),
    publishes: [orderPlaced],
  })
  resources.defer(async () => {
    await Promise.all([shop.stop(), billing.stop()])
  })
  await Promise.all([shop.start(), billing.start()])

  let orders = 0
  async function place({
    customer,
    fault,
  }: {
    customer?: string
    fault?: 'tax' | 'currency'
  }): Promise<void> {
    orders += 1
    const orderId = `order-${String(orders)}`
    if (fault === 'tax') failsOnce.add(orderId)
    await shop.publish(
      orderPlaced,
      { orderId, ...(fault === 'currency' && { currency: 'XTS' }) },
      { correlationId: orderId, ...(customer !== undefined && { orderingKey: customer }) },
    )
  }
  await place({ customer: 'customer-7', fault: 'tax' })
  while (orders < 5) await place({ customer: 'customer-7' })
  while (orders < 32) await place({ fault: orders < 29 ? 'tax' : 'currency' })
  for (const orderId of ['order-10', 'order-11', 'order-12']) await billing.send(refund, { orderId })
  await eventually(
    () => {
      if (failsOnce.size > 0) throw new Error(`${String(failsOnce.size)} are missing`)
    },
    { expectation: 'the dead letters of the demo' },
  )

  const storage = resources.use(
    postgresStorage({
      connection: await createOperator(connection),
      schema: 'litebus_billing',
      listen: false,
    }),
  )
  const server = resources.use(
    await serveConsole({
      storage,
      title: 'billing',
      actor: 'on-call',
      permissions: ['view', 'payloads', 'act'],
      dataPermissions: ['edit', 'purge'],
      mayRerun: true,
      maySignal: true,
      mayPauseContracts: true,
      allowSend: true,
    }),
  )
  say(`open ${server.url}?minutes=5`)
  say('search for order-3 to see why it waits, and redrive the dead letter that blocks it')
  say('under Workflows, approve a refund with a signal; under New job, start a quote with {"items":3}')
  say('press Ctrl+C to stop')

  const stopping = new AbortController()
  void stopped.then(() => {
    stopping.abort()
  })
  while (!stopping.signal.aborted) {
    await place({ customer: `customer-${String(10 + (orders % 40))}` })
    // Traffic in waves, so that the charts have something to show.
    await delay(300 + 200 * Math.sin(performance.now() / 15_000))
  }
}

/** Creates a role for operators and returns its URL: the redrive guard refuses the application's own role. */
async function createOperator(connection: string): Promise<string> {
  const url = new URL(connection)
  url.username = 'operator'
  url.password = crypto.randomUUID()
  const client = new pg.Client(connection)
  await client.connect()
  try {
    await client.query(`
      create role operator login password ${client.escapeLiteral(url.password)};
      grant usage on schema litebus_billing to operator;
      grant select, insert, update, delete on all tables in schema litebus_billing to operator;
      grant usage, select on all sequences in schema litebus_billing to operator;
      grant execute on all functions in schema litebus_billing to operator`)
  } finally {
    await client.end()
  }
  return url.href
}
