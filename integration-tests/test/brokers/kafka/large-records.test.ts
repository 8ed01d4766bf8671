import { expect, it } from '@jest/globals'
import { createConsumer } from '@litebus/consumer'
import { defineHandler } from '@litebus/core'
import { textOf } from '@litebus/core/adapter'
import { kafkaTransport } from '@litebus/transport-kafka'
import { orderPlaced } from '../../../support/relay/orders-outbox.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import {
  brokersOf,
  createKafkaTopic,
  kafkaClient,
  withKafkaAdmin,
} from '../../../support/services/kafka/kafka-client.ts'
import { eventually } from '../../../support/services/index.ts'

const headers = { 'litebus-contract-name': 'orders', 'litebus-contract-version': '1' }

await describeWithServices('a Kafka record that fails and is large', ['kafka'], ({ kafka }) => {
  it('is parked as a copy, or as a reference where none fits, and holds up no other one', async () => {
    await using resources = new AsyncDisposableStack()
    const { url, prefix } = resources.use(await kafka.createTopics())
    const [topic, dead] = [`${prefix}orders`, `${prefix}orders.dead`]
    const larger = { name: 'max.message.bytes', value: '5000000' }
    await withKafkaAdmin(url, async (admin) => {
      await createKafkaTopic(admin, { topic, configEntries: [larger] })
      await createKafkaTopic(admin, { topic: dead })
    })
    const transport = resources.use(
      kafkaTransport({ brokers: brokersOf(url), groupId: (source) => `${source}-group` }),
    )
    const handled: number[] = []
    const consumer = resources.use(
      createConsumer({
        transport,
        source: topic,
        retry: { mode: 'none', deadLetterDestination: dead },
        handlers: [
          defineHandler({
            contract: orderPlaced,
            handle: ({ number }) => {
              if (number < 2) throw new Error('this one never works')
              handled.push(number)
            },
          }),
        ],
      }),
    )
    await consumer.start()
    const producer = kafkaClient(url).producer()
    await producer.connect()
    // The first one is as large as topics take by default, the second one is beyond that.
    for (const [number, size] of [1_020_000, 1_200_000, 0, 0].entries()) {
      const value = JSON.stringify({ number, filler: 'x'.repeat(size) })
      await producer.send({ topic, messages: [{ value, headers }] })
    }
    await producer.disconnect()
    await eventually(
      () => {
        expect(handled).toEqual([2, 3])
      },
      { expectation: 'what follows to be handled' },
    )
    const parked: (readonly [boolean, string | undefined])[] = []
    const letters = await transport.consumer.subscribe({ source: dead, maxInFlight: 5 }, (delivery) => {
      const { body, headers: received } = delivery.message
      const reference = received['litebus-dead-letter-reference']
      parked.push([body.byteLength > 0, reference === undefined ? undefined : textOf(reference)])
      void delivery.accept()
    })
    await eventually(
      () => {
        expect(parked).toEqual([
          [true, undefined],
          [false, `${topic}-0-1`],
        ])
      },
      { expectation: 'both to be parked' },
    )
    await letters.stop({ budgetMs: 1000 })
  }, 60_000)
})
