import { expect, it } from '@jest/globals'
import { createConsumer } from '@litebus/consumer'
import { defineHandler, silentLogger } from '@litebus/core'
import { amqpTransport } from '@litebus/transport-amqp'
import { readClientFrames } from '../../../../packages/transport-amqp/test/support/frames.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { eventually, startTcpProxy } from '../../../support/services/index.ts'
import { contractHeaders, orderBody, orderPlaced } from '../../../support/transports/message-path.ts'

const channelClose = '20.40'

await describeWithServices('a consumer whose connection breaks', ['rabbitmq'], ({ rabbitmq }) => {
  it('while the broker confirms a channel close consumes again, and its probe reports the outage meanwhile', async () => {
    await using resources = new AsyncDisposableStack()
    const vhost = resources.use(await rabbitmq.createVhost())
    let armed = false
    let broken = 0
    const proxy = resources.use(
      await startTcpProxy({
        port: Number(new URL(vhost.url).port || 5672),
        tap: () =>
          readClientFrames(({ id }) => {
            if (!armed || id !== channelClose) return
            armed = false
            broken += 1
            proxy.refuse()
            proxy.cut()
          }),
      }),
    )
    const source = `${vhost.prefix}orders`
    let reconnected = false
    const transport = resources.use(
      amqpTransport({
        url: proxy.through(vhost.url),
        reconnect: { initialDelayMs: 10, maxDelayMs: 50 },
        topology: { queues: [{ name: source }] },
        logger: {
          ...silentLogger,
          // Next the consumer checks its queue, on a channel that it then closes. Break the connection only once: a
          // connection that opened before the break may be logged after it.
          info: (text, { role } = {}) => {
            const isOpen = role === 'consume' && text === 'the AMQP connection is open'
            if (reconnected && broken === 0 && isOpen) armed = true
          },
        },
      }),
    )
    const handled: string[] = []
    const consumer = resources.use(
      createConsumer({
        transport,
        source,
        retry: { mode: 'none', deadLetterDestination: `${source}.dead` },
        handlers: [
          defineHandler({
            contract: orderPlaced,
            handle: (_, { messageId }) => void handled.push(messageId),
          }),
        ],
      }),
    )
    await consumer.start()
    await expect(consumer.probe()).resolves.toBeUndefined()

    reconnected = true
    proxy.cut()
    await eventually(
      () => {
        expect(broken).toBe(1)
      },
      { expectation: 'the second loss' },
    )
    await eventually(
      () => expect(consumer.probe()).rejects.toMatchObject({ code: 'TRANSPORT_UNAVAILABLE' }),
      {
        expectation: 'the probe to fail',
      },
    )
    reconnected = false
    proxy.accept()
    await eventually(() => consumer.probe(), { expectation: 'the consumer to be back' })
    const direct = resources.use(amqpTransport({ url: vhost.url }))
    await direct.publisher.publish([
      {
        destination: source,
        messageId: 'behind',
        body: Buffer.from(orderBody('behind')),
        headers: contractHeaders,
      },
    ])
    await eventually(
      () => {
        expect(handled).toEqual(['behind'])
      },
      { expectation: 'the message to be handled' },
    )
  })
})
