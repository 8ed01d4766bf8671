import { expect, it } from '@jest/globals'
import type { Delivery } from '@litebus/core/adapter'
import { amqpTransport, type AmqpQueue, type AmqpTopology } from '@litebus/transport-amqp'
import { connect } from 'amqplib'
import { describeWithServices } from '../../../../integration-tests/support/services/describe-with-services.ts'
import { eventually } from '../../../../integration-tests/support/services/index.ts'
import { queueArguments } from '../../src/topology/topology.ts'

await describeWithServices('a queue whose dead-letter queue is missing', ['rabbitmq'], ({ rabbitmq }) => {
  it.each(['assert', 'verify'] as const)(
    'is not consumed until the dead-letter queue exists (topology mode %s)',
    async (mode) => {
      await using resources = new AsyncDisposableStack()
      const vhost = resources.use(await rabbitmq.createVhost())
      const queue: AmqpQueue = {
        name: `${vhost.prefix}work`,
        deadLetter: { routingKey: `${vhost.prefix}nowhere` },
      }
      const admin = await connect(vhost.url)
      resources.defer(() => admin.close())
      const channel = await admin.createChannel()
      await channel.assertQueue(queue.name, { arguments: queueArguments(queue) })
      const transport = resources.use(
        amqpTransport({
          url: vhost.url,
          reconnect: { initialDelayMs: 10, maxDelayMs: 50 },
          topology: { mode, queues: [queue] },
        }),
      )
      const deliveries: Delivery[] = []
      const subscribe = () =>
        transport.consumer.subscribe({ source: queue.name, maxInFlight: 5 }, (delivery) => {
          deliveries.push(delivery)
        })
      await expect(subscribe()).rejects.toMatchObject({
        code: 'TOPOLOGY_MISMATCH',
        message: expect.stringMatching(
          /queue named \S*nowhere for the dead letters of \S*work, found none/u,
        ) as unknown,
      })
      // A consumer waiting for its dead-letter queue rechecks by probing. The probe succeeds, since publishers do not
      // need that queue.
      await transport.probe(queue.name)
      expect(transport.capabilitiesOf(queue.name).nativeDeadLetter).toBe(false)

      const dead = `${vhost.prefix}nowhere`
      await channel.assertQueue(dead)
      await transport.probe(queue.name)
      expect(transport.capabilitiesOf(queue.name).nativeDeadLetter).toBe(true)
      const subscription = await eventually(subscribe, { expectation: 'the place to be seen' })
      expect(transport.capabilitiesOf(queue.name).nativeDeadLetter).toBe(true)

      // The dead-letter queue is deleted while consuming: discarded messages are then requeued instead of dropped.
      const came = (count: number): Promise<void> =>
        eventually(
          () => {
            expect(deliveries).toHaveLength(count)
          },
          { expectation: `delivery ${String(count)}` },
        )
      channel.sendToQueue(queue.name, Buffer.from('{}'), { messageId: 'first' })
      await came(1)
      await channel.deleteQueue(dead)
      await eventually(
        async () => {
          expect(await deliveries.at(-1)?.discard({ reason: 'TEST' })).toBe('unknown')
          expect(subscription.state).toBe('recovering')
        },
        { expectation: 'the loss of the place to be noticed' },
      )
      await channel.assertQueue(dead)
      await came(2)
      expect(await deliveries[1]?.discard({ reason: 'TEST' })).toBe('settled')
      await eventually(
        async () => {
          expect((await channel.checkQueue(dead)).messageCount).toBe(1)
        },
        { expectation: 'the dead letter' },
      )
    },
  )
})

await describeWithServices('a dead-letter exchange that has lost its route', ['rabbitmq'], ({ rabbitmq }) => {
  /** Subscribes, and takes one delivery. */
  const arrange = async (resources: AsyncDisposableStack, mode: 'assert' | 'verify') => {
    const { prefix, url } = resources.use(await rabbitmq.createVhost())
    const [source, dead, exchange] = [`${prefix}work`, `${prefix}dead`, `${prefix}failed`]
    const topology: AmqpTopology = {
      queues: [
        { name: source, kind: 'classic', deadLetter: { exchange } },
        { name: dead, kind: 'classic' },
      ],
      exchanges: [{ name: exchange, type: 'fanout' }],
      bindings: [{ exchange, queue: dead }],
    }
    await resources.use(amqpTransport({ url, topology })).probe()
    const transport = resources.use(amqpTransport({ url, topology: { ...topology, mode } }))
    const admin = await connect(url)
    resources.defer(() => admin.close())
    const channel = await admin.createChannel()
    const delivered = Promise.withResolvers<Delivery>()
    await transport.consumer.subscribe({ source, maxInFlight: 1 }, delivered.resolve)
    channel.sendToQueue(source, Buffer.from('{}'))
    const holds = (queue: string): Promise<void> =>
      eventually(
        async () => {
          expect((await channel.checkQueue(queue)).messageCount).toBe(1)
        },
        { expectation: `the message in ${queue}` },
      )
    return { source, dead, exchange, transport, channel, holds, delivery: await delivered.promise }
  }

  it('is rebound before a discard if its queue was recreated', async () => {
    await using resources = new AsyncDisposableStack()
    const { dead, channel, holds, delivery } = await arrange(resources, 'assert')
    await channel.deleteQueue(dead)
    await channel.assertQueue(dead)
    expect(await delivery.discard({ reason: 'TEST' })).toBe('settled')
    await holds(dead)
  })

  it('receives no discard if it was deleted and may not be declared', async () => {
    await using resources = new AsyncDisposableStack()
    const { source, exchange, transport, channel, holds, delivery } = await arrange(resources, 'verify')
    await channel.deleteExchange(exchange)
    expect(await delivery.discard({ reason: 'TEST' })).toBe('unknown')
    expect(transport.capabilitiesOf(source).nativeDeadLetter).toBe(false)
    await holds(source)
  })
})
