import { afterAll, beforeAll, expect, it } from '@jest/globals'
import { amqpTransport, type AmqpTopology } from '@litebus/transport-amqp'
import { connect, type ChannelModel } from 'amqplib'
import { describeWithServices } from '../../../../integration-tests/support/services/describe-with-services.ts'
import { eventually, type TestVhost } from '../../../../integration-tests/support/services/index.ts'

const quick = { reconnect: { initialDelayMs: 10, maxDelayMs: 100 } } as const

await describeWithServices('a queue that can be lost', ['rabbitmq'], ({ rabbitmq }) => {
  let vhost: TestVhost
  let admin: ChannelModel

  beforeAll(async () => {
    vhost = await rabbitmq.createVhost()
    admin = await connect(vhost.url)
  })
  afterAll(async () => {
    await admin.close()
    await vhost[Symbol.asyncDispose]()
  })

  const start = async (topology: AmqpTopology, source: string, pausedHoldMs = 60_000) => {
    const transport = amqpTransport({ url: vhost.url, ...quick, topology, pausedHoldMs })
    // The connection that publishes declares everything too, but only when it opens.
    await transport.probe()
    const seen: string[] = []
    const subscription = await transport.consumer.subscribe({ source, maxInFlight: 1 }, (delivery) => {
      seen.push(delivery.message.messageId ?? '')
      void delivery.accept()
    })
    return { transport, seen, subscription }
  }

  it('is redeclared with its exchanges and bindings after it is deleted', async () => {
    const topology = {
      queues: [{ name: 'billing', kind: 'classic' }],
      exchanges: [{ name: 'orders' }, { name: 'paid', type: 'fanout', autoDelete: true }],
      bindings: [
        { exchange: 'orders', toExchange: 'paid', routingKey: 'order.paid' },
        { exchange: 'paid', queue: 'billing' },
      ],
    } as const
    const { transport, seen } = await start(topology, 'billing')
    const channel = await admin.createChannel()
    // The exchange is deleted too, since this was its only binding.
    await channel.deleteQueue('billing')
    const message = {
      destination: 'orders',
      routingKey: 'order.paid',
      messageId: '1',
      body: Buffer.from('{}'),
      headers: {},
    }
    await eventually(
      async () => {
        expect(await transport.publisher.publish([message])).toEqual([{ status: 'confirmed' }])
      },
      { expectation: 'a publish to be routed again' },
    )
    await eventually(
      () => {
        expect(seen).toEqual(['1'])
      },
      { expectation: 'its delivery' },
    )
    await transport.close()
  })

  it.each([
    ['is deleted after its last consumer', { autoDelete: true }],
    ['is deleted when nobody uses it', { expiresMs: 3500 }],
  ])('keeps its messages through a pause of its only consumer: it %s', async (_name, kind) => {
    const source = `live-${Object.keys(kind).join()}`
    const topology = { queues: [{ name: source, kind: 'classic' as const, ...kind }] }
    const { transport, seen, subscription } = await start(topology, source, 50)
    await subscription.pause()
    const messages = ['1', '2', '3'].map((messageId) => ({
      destination: source,
      messageId,
      body: Buffer.from('{}'),
      headers: {},
    }))
    expect(await transport.publisher.publish(messages)).toEqual(messages.map(() => ({ status: 'confirmed' })))
    // Longer than both the queue's expiry and the hold limit for paused deliveries.
    await new Promise((resolve) => setTimeout(resolve, 'expiresMs' in kind ? 4000 : 700))
    await subscription.resume()
    await eventually(
      () => {
        expect(seen).toEqual(['1', '2', '3'])
      },
      { expectation: 'what waited' },
    )
    await transport.close()
  })
})
