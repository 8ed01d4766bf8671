import { expect, it } from '@jest/globals'
import { createConsumer } from '@litebus/consumer'
import { defineHandler, reject } from '@litebus/core'
import { amqpTransport } from '@litebus/transport-amqp'
import { connect, type GetMessage } from 'amqplib'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { eventually } from '../../../support/services/index.ts'
import { contractHeaders, orderBody, orderPlaced } from '../../../support/transports/message-path.ts'

async function firstOf(url: string, queue: string): Promise<GetMessage> {
  await using stack = new AsyncDisposableStack()
  const channel = await stack.adopt(await connect(url), (admin) => admin.close()).createChannel()
  return await eventually(
    async () => {
      const found = await channel.get(queue, { noAck: true })
      if (found === false) throw new Error('nothing there')
      return found
    },
    { expectation: `a message in ${queue}` },
  )
}

await describeWithServices(
  'the expiration that a service gives its messages',
  ['rabbitmq'],
  ({ rabbitmq }) => {
    const order = { messageId: 'a', body: orderBody('a'), headers: contractHeaders }

    it('does not apply to their dead letters, which wait for an operator', async () => {
      await using vhost = await rabbitmq.createVhost()
      const [work, dead] = [`${vhost.prefix}work`, `${vhost.prefix}dead`]
      await using transport = amqpTransport({
        url: vhost.url,
        properties: () => ({ expirationMs: 600_000 }),
        topology: { queues: [{ name: work }, { name: dead }] },
      })
      await using consumer = createConsumer({
        transport,
        source: work,
        retry: { deadLetterDestination: dead },
        handlers: [defineHandler({ contract: orderPlaced, handle: () => reject({ code: 'NO_STOCK' }) })],
      })
      await consumer.start()
      await transport.publisher.publish([{ ...order, destination: work }])
      expect((await firstOf(vhost.url, dead)).properties.expiration).toBeUndefined()
    })

    it('does not end a delay early', async () => {
      await using vhost = await rabbitmq.createVhost()
      const work = `${vhost.prefix}work`
      await using transport = amqpTransport({
        url: vhost.url,
        properties: () => ({ expirationMs: 60_000 }),
        topology: { queues: [{ name: work, delays: [600_000] }] },
      })
      await transport.publisher.publish([{ ...order, destination: work, delayMs: 600_000 }])
      // RabbitMQ would apply the shorter of the message's and the queue's TTL.
      expect((await firstOf(vhost.url, `${work}.delay.600000`)).properties.expiration).toBeUndefined()
    })
  },
)
