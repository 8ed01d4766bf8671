import { expect, it } from '@jest/globals'
import { silentLogger, type LogFields } from '@litebus/core'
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
