import { expect, it } from '@jest/globals'
import { silentLogger, systemClock, type Clock, type LogFields } from '@litebus/core'
import type { Delivery, SubscribeOptions } from '@litebus/core/adapter'
import { amqpTransport, type AmqpQueue } from '@litebus/transport-amqp'
import { describeWithServices } from '../../../../integration-tests/support/services/describe-with-services.ts'
import { eventually } from '../../../../integration-tests/support/services/index.ts'

await describeWithServices('several consumers of one queue', ['rabbitmq'], ({ rabbitmq }) => {
  it.each(['quorum', 'classic'] as const)(
    'receive, in order, the messages that a paused consumer held too long (%s queue)',
    async (kind) => {
      await using resources = new AsyncDisposableStack()
      const vhost = resources.use(await rabbitmq.createVhost())
      const queue: AmqpQueue = { name: `${vhost.prefix}ordered`, kind, ordered: true }
      const connect = (pausedHoldMs: number) =>
        resources.use(amqpTransport({ url: vhost.url, pausedHoldMs, topology: { queues: [queue] } }))
      const [pausing, other] = [connect(1000), connect(60_000)]
      const seen: string[] = []
      const subscribe = (transport: typeof other, name: string) =>
        transport.consumer.subscribe({ source: queue.name, maxInFlight: 10 }, (delivery) => {
          seen.push(`${name} ${delivery.message.messageId ?? ''}`)
          void delivery.accept()
        })
      const publish = (...ids: readonly string[]) =>
        other.publisher.publish(
          ids.map((messageId) => ({
            destination: queue.name,
            messageId,
            orderingKey: 'one',
            body: new Uint8Array(),
            headers: {},
          })),
        )
      const sees = (expected: readonly string[]): Promise<void> =>
        eventually(
          () => {
            expect(seen).toEqual(expected)
          },
          { expectation: expected.join(', ') },
        )
      const first = await subscribe(pausing, 'first')
      const second = await subscribe(other, 'second')
      await publish('1')
      await sees(['first 1'])
      await first.pause()
      await publish('2', '3', '4')
      await sees(['first 1', 'second 2', 'second 3', 'second 4'])
      await first.resume()
      await second.stop({ budgetMs: 1000 })
      await publish('5')
      await sees(['first 1', 'second 2', 'second 3', 'second 4', 'first 5'])
      expect(first.state).toBe('consuming')
    },
  )

  it('warn when messages with ordering keys come from an unordered queue', async () => {
    await using resources = new AsyncDisposableStack()
    const vhost = resources.use(await rabbitmq.createVhost())
    const names = { plain: `${vhost.prefix}plain`, ordered: `${vhost.prefix}ordered` }
    const warnings: (LogFields | undefined)[] = []
    const transport = resources.use(
      amqpTransport({
        url: vhost.url,
        topology: { queues: [{ name: names.plain }, { name: names.ordered, ordered: true }] },
        logger: {
          ...silentLogger,
          warn: (text, fields) => {
            if (text.includes('does not keep their order')) warnings.push(fields)
          },
        },
      }),
    )
    let count = 0
    const subscribe = (source: string) =>
      transport.consumer.subscribe({ source, maxInFlight: 1 }, (delivery) => {
        count += 1
        void delivery.accept()
      })
    const publish = async (destination: string, headers: Readonly<Record<string, string>>): Promise<void> => {
      const before = count
      await transport.publisher.publish(
        ['1', '2', '3', '4'].map((messageId) => ({
          destination,
          messageId,
          body: new Uint8Array(),
          headers,
        })),
      )
      await eventually(
        () => {
          expect(count).toBe(before + 4)
        },
        { expectation: 'four deliveries' },
      )
    }
    const keyed = { 'litebus-ordering-key': 'one' }
    for (const source of [names.ordered, names.ordered, names.plain, names.plain]) await subscribe(source)
    await publish(names.ordered, keyed)
    await publish(names.plain, {})
    expect(warnings).toEqual([])
    await publish(names.plain, keyed)
    await eventually(
      () => {
        expect(warnings).toHaveLength(2)
      },
      { expectation: 'a warning of each consumer' },
    )
    expect(warnings[0]).toMatchObject({ source: names.plain, consumers: 2 })
  })
})

await describeWithServices(
  'a message of an ordered quorum queue that is requeued',
  ['rabbitmq'],
  ({ rabbitmq }) => {
    async function arrange(
      resources: AsyncDisposableStack,
      declared: Partial<AmqpQueue> = {},
      clock = systemClock,
    ) {
      const vhost = resources.use(await rabbitmq.createVhost())
      const [source, dead] = [`${vhost.prefix}ordered`, `${vhost.prefix}dead`]
      const queues = [
        { name: source, ordered: true, deadLetter: { routingKey: dead }, ...declared },
        { name: dead },
      ]
      const transport = resources.use(amqpTransport({ url: vhost.url, topology: { queues }, clock }))
      const receive = async (from = source, orderOf?: SubscribeOptions['orderOf']) => {
        const deliveries: Delivery[] = []
        const subscription = await transport.consumer.subscribe(
          { source: from, maxInFlight: 10, orderOf },
          (delivery) => {
            deliveries.push(delivery)
          },
        )
        const until = async (count: number): Promise<Delivery> => {
          await eventually(
            () => {
              expect(deliveries.length).toBeGreaterThanOrEqual(count)
            },
            { expectation: `${String(count)} deliveries` },
          )
          return deliveries[count - 1] as Delivery
        }
        const seen = () =>
          deliveries.map((one) => `${one.message.messageId ?? ''}×${String(one.deliveryCount ?? 1)}`)
        return { subscription, until, seen }
      }
      await transport.publisher.publish(
        ['a', 'b'].map((messageId) => ({
          destination: source,
          messageId,
          body: new Uint8Array(),
          headers: {},
        })),
      )
      return { receive, dead }
    }

    it('keeps its position and its count for the next subscription', async () => {
      await using resources = new AsyncDisposableStack()
      const { receive } = await arrange(resources)
      const first = await receive()
      await first.until(2)
      await (await first.until(1)).returnToQueue()
      await first.until(3)
      await first.subscription.stop({ budgetMs: 0 })
      const second = await receive()
      await second.until(2)
      expect([first.seen(), second.seen()]).toEqual([
        ['a×1', 'b×1', 'a×2'],
        ['a×3', 'b×2'],
      ])
    })

    it('is dead-lettered at the delivery limit of the queue, and the message behind it is not', async () => {
      await using resources = new AsyncDisposableStack()
      const { receive, dead } = await arrange(resources, { deliveryLimit: 2 })
      const [receiver, deadLetters] = [await receive(), await receive(dead)]
      await receiver.until(2)
      for (const nth of [1, 3, 4]) await (await receiver.until(nth)).returnToQueue()
      expect((await deadLetters.until(1)).message.messageId).toBe('a')
      expect(receiver.seen()).toEqual(['a×1', 'b×1', 'a×2', 'a×3'])
      expect(await (await receiver.until(2)).accept()).toBe('settled')
    })

    it('is dead-lettered if closed channels have used up its deliveries', async () => {
      await using resources = new AsyncDisposableStack()
      const { receive, dead } = await arrange(resources, { deliveryLimit: 1 })
      const first = await receive()
      await first.until(2)
      await first.subscription.stop({ budgetMs: 0 })
      const [second, deadLetters] = [await receive(), await receive(dead)]
      await (await second.until(1)).returnToQueue()
      expect((await deadLetters.until(1)).message.messageId).toBe('a')
      expect(second.seen()).toEqual(['a×2', 'b×2'])
    })

    it('does not interrupt the handler of another key when it goes back to the broker', async () => {
      await using resources = new AsyncDisposableStack()
      const time = { skippedMs: 0, timers: 0, endHold: (): void => undefined }
      const clock: Clock = {
        ...systemClock,
        monotonic: () => systemClock.monotonic() + time.skippedMs,
        schedule(delayMs, callback) {
          time.timers += 1
          if (delayMs > 600_000) time.endHold = callback
          return systemClock.schedule(delayMs, callback)
        },
      }
      const { receive } = await arrange(resources, {}, clock)
      const receiver = await receive(undefined, ({ message }) => message.messageId)
      const other = await receiver.until(2)
      await (await receiver.until(1)).returnToQueue()
      time.skippedMs = 20 * 60_000
      time.endHold()
      Object.assign(time, { skippedMs: time.skippedMs + 10_000, timers: 0 })
      await eventually(
        () => {
          expect(time.timers).toBeGreaterThan(2)
        },
        { expectation: 'the channel keeps waiting' },
      )
      expect(await other.accept()).toBe('settled')
      await receiver.until(4)
      expect(receiver.seen()).toEqual(['a×1', 'b×1', 'a×2', 'a×3'])
    })

    it('goes back to the broker with those behind it before the consumer timeout', async () => {
      await using resources = new AsyncDisposableStack()
      const { receive } = await arrange(resources, { arguments: { 'x-consumer-timeout': 300 } })
      const receiver = await receive()
      await receiver.until(2)
      await (await receiver.until(1)).returnToQueue()
      await receiver.until(5)
      expect(receiver.seen().slice(0, 5)).toEqual(['a×1', 'b×1', 'a×2', 'a×3', 'b×2'])
    })
  },
)
