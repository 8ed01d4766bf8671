import { expect, it } from '@jest/globals'
import { silentLogger } from '@litebus/core'
import type { Delivery } from '@litebus/core/adapter'
import { amqpTransport, type AmqpQueue } from '@litebus/transport-amqp'
import { connect } from 'amqplib'
import { describeWithServices } from '../../../../integration-tests/support/services/describe-with-services.ts'
import { eventually } from '../../../../integration-tests/support/services/index.ts'
import { startTcpProxy } from '../../../../integration-tests/support/services/tcp-proxy.ts'

const numbers = (from: number, to: number) => Array.from({ length: to - from }, (_, index) => from + index)
const until = (check: () => void) => eventually(check, { expectation: 'the deliveries' })
const [handled, published] = [200, 600]

await describeWithServices('a stop directly after many single acks', ['rabbitmq'], ({ rabbitmq }) => {
  it.each<[string, Omit<AmqpQueue, 'name'>, boolean]>([
    ['an ordered quorum queue', { ordered: true }, true],
    ['a quorum queue', { deliveryLimit: 5 }, true],
    ['a quorum queue that is not declared', { deliveryLimit: 5 }, false],
  ])('loses none of them on %s', async (_, settings, isDeclared) => {
    await using scope = new AsyncDisposableStack()
    const { url } = scope.use(await rabbitmq.createVhost())
    const proxy = scope.use(await startTcpProxy({ port: Number(new URL(url).port) }))
    const topology = { queues: [{ name: 'q', ...settings }] }
    const next = scope.use(amqpTransport({ url, topology, logger: silentLogger }))
    const message = { destination: 'q', body: Buffer.alloc(1), headers: {} }
    await next.publisher.publish(numbers(0, published).map((id) => ({ ...message, messageId: String(id) })))

    const written = Promise.withResolvers<undefined>()
    const cancelled = Promise.withResolvers<undefined>()
    /** The broker has to get the acks together with the next command, as it does after a pause of the network. */
    const connectAndWatch = async () => {
      const connection = await connect(proxy.through(url))
      const createChannel = connection.createChannel.bind(connection)
      connection.createChannel = async () => {
        const channel = await createChannel()
        const [prefetch, close] = [channel.prefetch.bind(channel), channel.close.bind(channel)]
        const cancel = channel.cancel.bind(channel)
        const watched = <T>(command: Promise<T>) => {
          if (taken.length >= handled) written.resolve(undefined)
          return command
        }
        return Object.assign(channel, {
          prefetch: (count: number) => watched(prefetch(count)),
          close: () => watched(close()),
          cancel: (tag: string) =>
            cancel(tag).finally(() => {
              cancelled.resolve(undefined)
            }),
        })
      }
      return connection
    }
    const taken: Delivery[] = []
    const stopping = scope.use(
      amqpTransport({ connect: connectAndWatch, logger: silentLogger, ...(isDeclared && { topology }) }),
    )
    const request = { source: 'q', maxInFlight: handled, prefetch: handled }
    const subscription = await stopping.consumer.subscribe(request, (delivery) => void taken.push(delivery))
    await until(() => {
      expect(taken).toHaveLength(handled)
    })
    const stopped = subscription.stop({ budgetMs: 60_000 })
    // A declared queue without order gets a cancel first, whose answer the stop awaits.
    if (isDeclared && settings.ordered !== true) await cancelled.promise
    proxy.stall()
    // While the first delivery is unsettled, each other one needs an ack of its own.
    await Promise.all(taken.slice(1).map((delivery) => delivery.accept()))
    await taken[0]?.accept()
    await written.promise
    await new Promise(setImmediate)
    proxy.resume()
    await stopped

    const rest: Delivery[] = []
    await next.consumer.subscribe({ source: 'q', maxInFlight: published }, (delivery) => {
      rest.push(delivery)
      void delivery.accept()
    })
    const ids = () => rest.map((delivery) => Number(delivery.message.messageId))
    await until(() => {
      expect(ids()).toEqual(expect.arrayContaining(numbers(handled, published)))
    })
    const inOrder = settings.ordered === true ? ids() : ids().toSorted((a, b) => a - b)
    expect(inOrder).toEqual(numbers(handled, published))
    expect(Math.max(...rest.map(({ deliveryCount = 1 }) => deliveryCount))).toBeLessThanOrEqual(2)
  })
})
