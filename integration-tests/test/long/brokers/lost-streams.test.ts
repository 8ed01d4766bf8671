import { expect, test } from '@jest/globals'
import { createOperations } from '@litebus/operations'
import { amqpTransport } from '@litebus/transport-amqp'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { eventually, startTcpProxy, until } from '../../../support/services/index.ts'
import { startEventLoad } from '../../../support/transports/event-load.ts'
import { describeServiceBrokers } from '../../../support/transports/service-brokers.ts'

type Load = Awaited<ReturnType<typeof startEventLoad>>

const subscribers = ['billing', 'mail', 'stock']

/** The events from `firstKept` on were not published before the loss. */
async function expectRecovery(load: Load, stream: string, firstKept: number): Promise<void> {
  await until(() => load.published() > firstKept + 100, { expectation: 'more events', timeoutMs: 90_000 })
  await load.end()
  await load.expectHandled(firstKept, load.published())
  const operations = createOperations({ storage: load.publisher.storage })
  expect(JSON.stringify(await operations.doctor())).toContain(`has lost the stream ${stream}`)
  const replay = await operations.replay({ toAll: true, streams: [stream], actor: 'test', reason: 'loss' })
  expect(replay).toMatchObject({ isFinished: true, blocked: 0 })
  await Promise.all(load.buses.map((bus) => bus.drain()))
  await load.expectHandled(0, load.published(), { inOrder: false })
}

await describeWithServices(
  'a RabbitMQ that is wiped under load',
  ['postgres', 'startRabbitNode'],
  ({ postgres, startRabbitNode }) => {
    test.each(['orders', 'billing'])(
      'loses no event of the outbox, and one replay restores the rest, if %s reconnects first',
      async (first) => {
        await using database = await postgres.createDatabase()
        await using node = await startRabbitNode()
        await using toPublisher = await startTcpProxy({ port: node.port })
        await using toFirst = await startTcpProxy({ port: node.port })
        await using toOthers = await startTcpProxy({ port: node.port })
        const proxyOf = (service: string) => ({ [first]: toFirst, orders: toPublisher })[service] ?? toOthers
        await using load = await startEventLoad({
          connection: database.url,
          stream: 'orders',
          subscribers,
          connect: (logger, service) => amqpTransport({ url: proxyOf(service).through(node.url), logger }),
        })
        await load.expectFlow()
        // The subscribers are cut off first, so that the queues have events to lose.
        for (const proxy of [toOthers, toFirst, toPublisher]) {
          const count = load.published() + 20
          await until(() => load.published() > count, { expectation: 'more events', timeoutMs: 90_000 })
          proxy.refuse()
          proxy.cut()
        }
        const firstKept = load.published() + 1
        for (const command of ['stop_app', 'reset', 'start_app']) await node.ctl([command])
        proxyOf(first).accept()
        await eventually(
          async () => {
            expect(await node.ctl(['list_exchanges'])).toContain('orders.events')
          },
          { expectation: 'the stream', timeoutMs: 90_000, intervalMs: 3000 },
        )
        toPublisher.accept()
        await until(() => load.errors.join().includes('has lost the stream orders'), {
          expectation: 'a report',
          timeoutMs: 90_000,
        })
        toOthers.accept()
        await expectRecovery(load, 'orders', firstKept)
      },
      600_000,
    )
  },
)

await describeServiceBrokers('a stream that is deleted under load', ['postgres'], (open, { postgres }) => {
  test('loses no event of the outbox, and one replay restores the rest', async () => {
    await using database = await postgres.createDatabase()
    await using broker = await open()
    const stream = `${broker.prefix}orders`
    await using load = await startEventLoad({
      connection: database.url,
      stream,
      subscribers: subscribers.map((name) => broker.prefix + name),
      connect: (logger) => broker.connect(logger),
    })
    await load.expectFlow()
    await broker.deleteStream(stream)
    await expectRecovery(load, stream, load.published() + 1)
    expect(load.errors.join()).not.toContain('another database')
  }, 600_000)
})
