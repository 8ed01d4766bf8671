import { expect, it } from '@jest/globals'
import { createOutboxProcessor } from '@litebus/outbox'
import { amqpTransport } from '@litebus/transport-amqp'
import { connect } from 'amqplib'
import { openOrdersOutbox, orderPlaced } from '../../../support/relay/orders-outbox.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { eventually } from '../../../support/services/index.ts'

const quick = { initialDelayMs: 50, maxDelayMs: 200 } as const

await describeWithServices(
  'a message that the broker rejects, relayed from an outbox,',
  ['postgres', 'rabbitmq'],
  ({ postgres, rabbitmq }) => {
    it('keeps its attempts while it is unroutable, and is published once its queue exists', async () => {
      await using vhost = await rabbitmq.createVhost()
      await using orders = await openOrdersOutbox(postgres)
      await using transport = amqpTransport({ url: vhost.url })
      const queue = `${vhost.prefix}late`
      const { id } = await orders.outbox.enqueue(orderPlaced, { number: 1 }, { topic: queue })
      await using relay = createOutboxProcessor({
        store: orders.storage.outbox,
        transport,
        maxAttempts: 1,
        circuitBreaker: quick,
      })
      expect(await relay.processPending()).toMatchObject({ released: 1 })
      expect(await orders.stands(id)).toBe('awaiting 0')
      relay.start()
      const admin = await connect(vhost.url)
      const channel = await admin.createChannel()
      await channel.assertQueue(queue)
      await eventually(
        async () => {
          expect(await orders.stands(id)).toMatch(/^succeeded$/u)
        },
        { expectation: 'the message to be published' },
      )
      expect((await channel.checkQueue(queue)).messageCount).toBe(1)
      await admin.close()
    })

    it('waits without blocking others when its exchange does not exist, or is deleted between two publishes', async () => {
      await using vhost = await rabbitmq.createVhost()
      await using orders = await openOrdersOutbox(postgres)
      await using transport = amqpTransport({
        url: vhost.url,
        topology: { queues: [{ name: `${vhost.prefix}good`, kind: 'classic' }] },
      })
      const name = (text: string): string => `${vhost.prefix}${text}`
      const admin = await connect(vhost.url)
      const channel = await admin.createChannel()
      await channel.assertExchange(name('vanishing'), 'fanout')
      await channel.assertQueue(name('vanishing-queue'))
      await channel.bindQueue(name('vanishing-queue'), name('vanishing'), '')
      const fill = async (): Promise<void> => {
        await orders.outbox.enqueueBatch(
          Array.from({ length: 90 }, (_, number) => ({
            contract: orderPlaced,
            message: { number },
            options: { topic: name(['good', 'unknown', 'vanishing'][number % 3] ?? '') },
          })),
        )
      }
      await using relay = createOutboxProcessor({
        store: orders.storage.outbox,
        transport,
        maxAttempts: 1,
        routing: {
          resolve: ({ topic = '' }) => ({
            destination: topic,
            ...(topic.endsWith('good') ? {} : { routingKey: 'any' }),
          }),
        },
      })
      await fill()
      expect(await relay.processPending()).toMatchObject({ leased: 90, succeeded: 60, released: 30 })
      expect(await orders.allStand(name('unknown'))).toEqual(['awaiting 0'])
      expect(await orders.allStand(name('vanishing'))).toEqual(['succeeded'])
      await channel.deleteExchange(name('vanishing'))
      await fill()
      // The broker closes the channel because the exchange is gone; other unconfirmed publishes on it are sent again.
      expect(await relay.processPending()).toMatchObject({ leased: 90, succeeded: 30 })
      expect(await orders.allStand(name('good'))).toEqual(['succeeded'])
      expect(await orders.allStand(name('vanishing'))).toEqual(['succeeded', 'awaiting 0'])
      await admin.close()
    })
  },
)
