import { expect, it } from '@jest/globals'
import { createConsumer } from '@litebus/consumer'
import { defineContract, defineHandler, silentLogger as logger, StoreUnavailableError } from '@litebus/core'
import { createIngress } from '@litebus/ingress'
import { amqpTransport, type AmqpQueue } from '@litebus/transport-amqp'
import { connect } from 'amqplib'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { eventually } from '../../../support/services/index.ts'

const contract = defineContract<string>({ name: 'changed', version: 1 })
const deadLetter = { routingKey: 'dead' }

await describeWithServices('a delivery limit on RabbitMQ', ['rabbitmq'], ({ rabbitmq }) => {
  async function open(scope: AsyncDisposableStack, queue: Partial<AmqpQueue>) {
    const { url } = scope.use(await rabbitmq.createVhost())
    const connection = await connect(url)
    scope.defer(() => connection.close())
    const topology = { queues: [{ name: 'q', ...queue }, { name: 'dead' }] }
    const transport = () => scope.use(amqpTransport({ url, topology, logger }))
    const headers = { 'litebus-contract-name': 'changed', 'litebus-contract-version': '1' }
    const publish = (...names: string[]) =>
      transport().publisher.publish(
        names.map((name) => ({
          destination: 'q',
          messageId: name,
          body: Buffer.from(JSON.stringify(name)),
          headers: { ...headers, 'litebus-ordering-key': 'order-7' },
        })),
      )
    return { transport, publish, channel: await connection.createChannel() }
  }

  it.each([
    ['the consumer', {}, 3],
    ['the queue', { deliveryLimit: 4 }, 20],
  ])('of %s removes the message that crashes, and none behind it', async (_, limit, maxDeliveries) => {
    await using scope = new AsyncDisposableStack()
    const { transport, publish, channel } = await open(scope, { ordered: true, deadLetter, ...limit })
    await publish('crashes', 'second', 'third')
    const handled: string[] = []
    let crashes = 0
    while (handled.length < 2 && crashes < 10) {
      const own = transport()
      const started = Promise.withResolvers<undefined>()
      const ended = Promise.withResolvers<undefined>()
      const handle = async (name: string) => {
        if (name === 'crashes') {
          crashes += 1
          // Like a crash, this leaves the consumer no way to tell the broker anything.
          await started.promise
          await own.close()
          ended.resolve(undefined)
        } else if (handled.push(name) === 2) ended.resolve(undefined)
      }
      const handlers = [defineHandler({ contract, handle })]
      await scope
        .use(createConsumer({ transport: own, source: 'q', handlers, maxDeliveries, logger }))
        .start()
      started.resolve(undefined)
      await ended.promise
    }
    expect({ handled, crashes }).toEqual({ handled: ['second', 'third'], crashes: 4 })
    await eventually(
      async () => {
        expect(await channel.checkQueue('dead')).toMatchObject({ messageCount: 1 })
      },
      { expectation: 'one dead letter' },
    )
  })

  it('does not delete a message of an existing queue while instances restart during an outage', async () => {
    await using scope = new AsyncDisposableStack()
    const { transport, publish, channel } = await open(scope, {})
    await channel.assertQueue('q', { arguments: { 'x-queue-type': 'quorum' } })
    await publish('paid')
    for (let restarts = 0; restarts < 25; restarts++) {
      let isTried = false
      const refuse = () => {
        isTried = true
        return Promise.reject(new StoreUnavailableError('the disk is full'))
      }
      const own = transport()
      const inbox = { accept: refuse, acceptBatch: refuse }
      const onDiscard = { deadLetter: 'dead' }
      const ingress = createIngress({
        transport: own,
        source: 'q',
        contracts: [contract],
        inbox,
        onDiscard,
        logger,
      })
      await ingress.start()
      await eventually(
        () => {
          expect(isTried).toBe(true)
        },
        { expectation: 'the message to be there still', intervalMs: 5 },
      )
      await own.close()
      await ingress.stop({ budgetMs: 0 })
    }
  })
})
