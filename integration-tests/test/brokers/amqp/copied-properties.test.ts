import { expect, it } from '@jest/globals'
import { createConsumer, type Consumer } from '@litebus/consumer'
import { defineHandler, retry } from '@litebus/core'
import { amqpTransport } from '@litebus/transport-amqp'
import { connect } from 'amqplib'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { eventually } from '../../../support/services/index.ts'
import { contractHeaders, orderBody, orderPlaced } from '../../../support/transports/message-path.ts'

await describeWithServices('the copy that RabbitMQ delays', ['rabbitmq'], ({ rabbitmq }) => {
  it('keeps the properties that the publisher set, and so does its dead letter', async () => {
    await using vhost = await rabbitmq.createVhost()
    const [work, dead] = [`${vhost.prefix}work`, `${vhost.prefix}dead`]
    await using transport = amqpTransport({
      url: vhost.url,
      properties: () => ({ appId: 'this service', expirationMs: 60_000 }),
      topology: { queues: [{ name: work, delays: [300] }, { name: dead }] },
    })
    const createdAt: (string | undefined)[] = []
    await using consumer: Consumer = createConsumer({
      transport,
      source: work,
      retry: {
        mode: 'brokerDelayed',
        ordering: 'allowReorder',
        backoff: { initialDelayMs: 300, multiplier: 1, jitter: 'none' },
        maxAttempts: 2,
        deadLetterDestination: dead,
      },
      handlers: [
        defineHandler({
          contract: orderPlaced,
          handle: (_, context) => {
            createdAt.push(context.createdAt?.toISOString())
            return retry({ code: 'LATER' })
          },
        }),
      ],
    })
    await consumer.start()
    const admin = await connect(vhost.url)
    const channel = await admin.createChannel()
    const said = {
      correlationId: 'conversation-7',
      replyTo: 'answers',
      type: 'order.placed',
      appId: 'shop',
      contentEncoding: 'utf-8',
      timestamp: 1_700_000_000,
      priority: 3,
    }
    channel.sendToQueue(work, Buffer.from(orderBody('a')), {
      ...said,
      messageId: 'a',
      headers: { ...contractHeaders },
    })
    const letter = await eventually(
      async () => {
        const found = await channel.get(dead, { noAck: true })
        if (found === false) throw new Error('nothing there')
        return found
      },
      { expectation: 'the dead letter' },
    )
    expect(letter.properties).toMatchObject(said)
    expect(createdAt).toEqual(['2023-11-14T22:13:20.000Z', '2023-11-14T22:13:20.000Z'])
    await admin.close()
  })
})
