import { expect, it } from '@jest/globals'
import { silentLogger } from '@litebus/core'
import { amqpTransport, type AmqpQueue } from '@litebus/transport-amqp'
import { connect } from 'amqplib'
import { describeWithServices } from '../../../../integration-tests/support/services/describe-with-services.ts'

const quorum = { 'x-queue-type': 'quorum' }
const deadLetter = { routingKey: 'dead' }
const toDead = { ...quorum, 'x-dead-letter-exchange': '', 'x-dead-letter-routing-key': 'dead' }
const atLeastOnce = { 'x-dead-letter-strategy': 'at-least-once', 'x-overflow': 'reject-publish' }

await describeWithServices('a declared quorum queue', ['rabbitmq'], ({ rabbitmq }) => {
  async function open(scope: AsyncDisposableStack, queue: Partial<AmqpQueue>) {
    const { url } = scope.use(await rabbitmq.createVhost())
    const connection = await connect(url)
    scope.defer(() => connection.close())
    const channel = await connection.createChannel()
    channel.on('error', () => undefined)
    const topology = { queues: [{ name: 'q', ...queue }, { name: 'dead' }] }
    return {
      transport: scope.use(amqpTransport({ url, topology, logger: silentLogger })),
      /** The broker refuses this if the queue has other arguments. */
      declare: (given: object) => channel.assertQueue('q', { arguments: given }),
    }
  }

  it.each<[Partial<AmqpQueue>, object]>([
    [{}, { ...quorum, 'x-delivery-limit': 2 ** 31 - 1 }],
    [{ deliveryLimit: 5 }, { ...quorum, 'x-delivery-limit': 5 }],
    [{ deadLetter }, { ...toDead, ...atLeastOnce }],
    [
      { deadLetter, maxLength: 5 },
      { ...toDead, 'x-max-length': 5 },
    ],
  ])('with %j is created with %j', async (queue, expected) => {
    await using scope = new AsyncDisposableStack()
    const { transport, declare } = await open(scope, queue)
    await transport.probe('q')
    await expect(declare(expected)).resolves.toMatchObject({ queue: 'q' })
  })

  it.each<[Partial<AmqpQueue>, object]>([
    [{}, quorum],
    [{ deadLetter }, toDead],
    [
      { maxLength: 5, overflow: 'drop-head' },
      { ...quorum, 'x-max-length': 5 },
    ],
  ])('with %j is accepted if it exists with %j', async (queue, existing) => {
    await using scope = new AsyncDisposableStack()
    const { transport, declare } = await open(scope, queue)
    await declare(existing)
    await expect(transport.probe('q')).resolves.toBeUndefined()
    const subscription = await transport.consumer.subscribe({ source: 'q', maxInFlight: 1 }, () => undefined)
    expect(subscription.state).toBe('consuming')
  })

  it.each([quorum, { ...quorum, 'x-delivery-limit': 2 ** 31 - 1 }])(
    'that conflicts with %j is refused for the option that differs',
    async (existing) => {
      await using scope = new AsyncDisposableStack()
      const { transport, declare } = await open(scope, { singleActiveConsumer: true })
      await declare(existing)
      await expect(transport.probe('q')).rejects.toThrow(/x-single-active-consumer/u)
    },
  )
})
