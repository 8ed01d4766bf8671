import { expect, it } from '@jest/globals'
import type { OutboundMessage } from '@litebus/core/adapter'
import { amqpTransport, type AmqpTopology } from '@litebus/transport-amqp'
import { connect } from 'amqplib'
import { describeWithServices } from '../../../../integration-tests/support/services/describe-with-services.ts'
import { eventually } from '../../../../integration-tests/support/services/index.ts'
import { allQueues } from '../../src/topology/delay-queues.ts'
import { queueArguments } from '../../src/topology/topology.ts'

const delays = [200, 400, 800, 1200, 1600]

function delayed(destination: string, messageId: string, delayMs: number): OutboundMessage {
  return { destination, messageId, body: Buffer.from(messageId), headers: {}, delayMs }
}

await describeWithServices('a delayed publish to RabbitMQ', ['rabbitmq'], ({ rabbitmq }) => {
  it('delivers 1000 messages over five delays, none early, in order per delay, and not blocked by longer delays', async () => {
    await using vhost = await rabbitmq.createVhost()
    const work = `${vhost.prefix}work`
    await using transport = amqpTransport({
      url: vhost.url,
      topology: { queues: [{ name: work, delays: [...delays, 600_000] }] },
    })
    expect(transport.capabilitiesOf(work)).toMatchObject({ delayedDelivery: true, maxDelayMs: 600_000 })
    const arrived: { readonly delay: number; readonly index: number; readonly at: number }[] = []
    const subscription = await transport.consumer.subscribe(
      { source: work, maxInFlight: 500 },
      (delivery) => {
        const [delay, index] = Buffer.from(delivery.message.body).toString().split('/').map(Number)
        arrived.push({ delay: delay ?? 0, index: index ?? 0, at: performance.now() })
        void delivery.accept()
      },
    )
    const messages = Array.from({ length: 1000 }, (_, index) => {
      const delay = delays[index % delays.length] ?? 0
      return delayed(work, `${String(delay)}/${String(index)}`, delay)
    })
    const publishedAt = performance.now()
    const outcomes = await transport.publisher.publish([delayed(work, '600000/0', 600_000), ...messages])
    expect(outcomes.filter(({ status }) => status !== 'confirmed')).toEqual([])
    await eventually(
      () => {
        expect(arrived).toHaveLength(1000)
      },
      { expectation: 'all of them' },
    )
    await subscription.stop({ budgetMs: 2000 })
    // The broker counts whole milliseconds of its own clock.
    expect(arrived.filter(({ delay, at }) => at - publishedAt < delay - 2)).toEqual([])
    for (const delay of delays) {
      const indexes = arrived.filter((one) => one.delay === delay).map(({ index }) => index)
      expect(indexes).toEqual(indexes.toSorted((a, b) => a - b))
    }
  }, 60_000)

  it('is refused, never dropped, if the delay is too long or the delay queue is full or missing', async () => {
    await using vhost = await rabbitmq.createVhost()
    const [full, missing] = [`${vhost.prefix}full`, `${vhost.prefix}missing`]
    const topology: AmqpTopology = {
      mode: 'verify',
      queues: [
        { name: full, delays: [60_000] },
        { name: missing, delays: [60_000] },
      ],
    }
    const admin = await connect(vhost.url)
    const channel = await admin.createChannel()
    for (const queue of allQueues(topology)) {
      if (queue.name === `${missing}.delay.60000`) continue
      await channel.assertQueue(queue.name, {
        arguments: queueArguments(queue.name === `${full}.delay.60000` ? { ...queue, maxLength: 1 } : queue),
      })
    }
    await using transport = amqpTransport({ url: vhost.url, topology })
    const publish = async (message: OutboundMessage): Promise<unknown> => {
      const [outcome] = await transport.publisher.publish([message])
      return outcome
    }
    expect(await publish(delayed(full, 'too long', 60_001))).toMatchObject({ status: 'rejected' })
    await eventually(
      async () => {
        expect(await publish(delayed(full, 'full', 1000))).toMatchObject({ status: 'rejected' })
      },
      { expectation: 'a full queue to refuse' },
    )
    expect(await publish(delayed(missing, 'missing', 1000))).toMatchObject({
      status: 'unavailable',
      failure: { code: 'TOPOLOGY_MISMATCH' },
    })
    expect(await publish({ ...delayed(missing, 'at once', 0) })).toEqual({ status: 'confirmed' })
    await admin.close()
  })

  it('succeeds without a reconnect once the missing delay queue exists, which a probe also checks', async () => {
    await using vhost = await rabbitmq.createVhost()
    const work = `${vhost.prefix}work`
    const topology: AmqpTopology = { mode: 'verify', queues: [{ name: work, delays: [60_000] }] }
    const admin = await connect(vhost.url)
    const channel = await admin.createChannel()
    const [queue, waiting] = allQueues(topology)
    if (queue === undefined || waiting === undefined)
      throw new Error('expected a queue and that of its delay')
    await channel.assertQueue(queue.name, { arguments: queueArguments(queue) })
    await using transport = amqpTransport({ url: vhost.url, topology })
    const publish = async (messageId: string): Promise<unknown> =>
      (await transport.publisher.publish([delayed(work, messageId, 1000)]))[0]
    await transport.probe(work)
    await expect(transport.probe(work, { delayMs: 1000 })).rejects.toMatchObject({
      code: 'TOPOLOGY_MISMATCH',
    })
    await channel.assertQueue(waiting.name, { arguments: queueArguments(waiting) })
    await transport.probe(work, { delayMs: 1000 })
    expect(await publish('a')).toEqual({ status: 'confirmed' })
    // A delay queue deleted later is detected too, and publishes alone detect that it was recreated.
    await channel.deleteQueue(waiting.name)
    await expect(transport.probe(work, { delayMs: 1000 })).rejects.toMatchObject({
      code: 'TOPOLOGY_MISMATCH',
    })
    await using late = amqpTransport({ url: vhost.url, topology })
    await late.probe(work)
    expect(await late.publisher.publish([delayed(work, 'b', 1000)])).toMatchObject([
      { status: 'unavailable' },
    ])
    await channel.assertQueue(waiting.name, { arguments: queueArguments(waiting) })
    await eventually(
      async () => {
        expect(await late.publisher.publish([delayed(work, 'b', 1000)])).toEqual([{ status: 'confirmed' }])
      },
      { expectation: 'the queue to be noticed' },
    )
    await admin.close()
  })
})
