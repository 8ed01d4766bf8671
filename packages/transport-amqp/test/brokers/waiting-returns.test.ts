import { afterAll, beforeAll, expect, it } from '@jest/globals'
import { amqpTransport, type AmqpQueue } from '@litebus/transport-amqp'
import { connect, type Channel, type ChannelModel } from 'amqplib'
import { describeWithServices } from '../../../../integration-tests/support/services/describe-with-services.ts'
import { eventually, type TestVhost } from '../../../../integration-tests/support/services/index.ts'

await describeWithServices('deliveries with a delayed return', ['rabbitmq'], ({ rabbitmq }) => {
  let vhost: TestVhost
  let admin: ChannelModel
  let channel: Channel

  beforeAll(async () => {
    vhost = await rabbitmq.createVhost()
    admin = await connect(vhost.url)
    channel = await admin.createChannel()
  })
  afterAll(async () => {
    await admin.close()
    await vhost[Symbol.asyncDispose]()
  })

  /** Requeues messages whose id starts with `bad`, and accepts the rest. */
  const start = async (queue: AmqpQueue, delayMs: () => number) => {
    const transport = amqpTransport({ url: vhost.url, topology: { queues: [queue] } })
    const taken: string[] = []
    const subscription = await transport.consumer.subscribe(
      { source: queue.name, maxInFlight: 2 },
      (delivery) => {
        const { messageId = '' } = delivery.message
        if (messageId.startsWith('bad') && delayMs() > 0) {
          void delivery.returnToQueue({ delayMs: delayMs() })
          return
        }
        taken.push(messageId)
        void delivery.accept()
      },
    )
    const send = async (...ids: readonly string[]): Promise<void> => {
      const body = Buffer.from('{}')
      await transport.publisher.publish(
        ids.map((messageId) => ({ destination: queue.name, messageId, body, headers: {} })),
      )
    }
    return { transport, subscription, taken, send }
  }

  it('block no other message, and leave only one consumer afterwards', async () => {
    let delayMs = 400
    const { transport, taken, send } = await start({ name: 'free' }, () => delayMs)
    const bad = Array.from({ length: 8 }, (_, index) => `bad-${String(index)}`)
    await send(...bad, 'good')
    await eventually(
      () => {
        expect(taken).toEqual(['good'])
      },
      { expectation: 'what came behind them' },
    )
    delayMs = 0
    await eventually(
      async () => {
        expect([...taken].sort()).toEqual([...bad, 'good'])
        expect(await channel.checkQueue('free')).toMatchObject({ messageCount: 0, consumerCount: 1 })
      },
      { expectation: 'the others, and the end of the consumers that made room' },
    )
    await transport.close()
  })

  it('are requeued at once when the subscription stops', async () => {
    const { transport, subscription, taken, send } = await start({ name: 'stopped' }, () => 3_600_000)
    const bad = Array.from({ length: 8 }, (_, index) => `bad-${String(index)}`)
    await send(...bad, 'good')
    await eventually(
      () => {
        expect(taken).toEqual(['good'])
      },
      { expectation: 'what came behind them' },
    )
    expect(await subscription.stop({ budgetMs: 10_000 })).toEqual({ unsettled: 0 })
    await eventually(
      async () => {
        expect(await channel.checkQueue('stopped')).toMatchObject({ messageCount: 8, consumerCount: 0 })
      },
      { expectation: 'all of them in the queue' },
    )
    await transport.close()
  })

  it('block later messages in an ordered queue', async () => {
    const queue = { name: 'ordered', ordered: true }
    const { transport, taken, send } = await start(queue, () => 3_600_000)
    await send('bad-1', 'bad-2')
    await eventually(
      async () => {
        expect(await channel.checkQueue('ordered')).toMatchObject({ messageCount: 0, consumerCount: 1 })
      },
      { expectation: 'both to be held' },
    )
    await send('good')
    // The answer arrives behind the delivery, on the same connection.
    expect(await transport.depthOf?.('ordered')).toEqual({ ready: 0, consumers: 1 })
    await transport.close()
    expect(taken).toEqual([])
    const next = await start(queue, () => 0)
    await eventually(
      () => {
        expect(next.taken).toEqual(['bad-1', 'bad-2', 'good'])
      },
      { expectation: 'all in their order' },
    )
    await next.transport.close()
  })
})
