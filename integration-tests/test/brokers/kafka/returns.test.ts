import { expect, it } from '@jest/globals'
import { createInbox } from '@litebus/inbox'
import { createIngress } from '@litebus/ingress'
import { memoryStorage } from '@litebus/storage-memory'
import { kafkaTransport } from '@litebus/transport-kafka'
import { orderPlaced } from '../../../support/relay/orders-outbox.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { brokersOf, createKafkaTopic, withKafkaAdmin } from '../../../support/services/kafka/kafka-client.ts'
import { eventually } from '../../../support/services/index.ts'

await describeWithServices('a Kafka record that is always returned', ['kafka'], ({ kafka }) => {
  it('blocks its key, but no other record of its partition', async () => {
    await using resources = new AsyncDisposableStack()
    const space = resources.use(await kafka.createTopics())
    const topic = `${space.prefix}orders`
    await withKafkaAdmin(space.url, (admin) => createKafkaTopic(admin, { topic, numPartitions: 1 }))
    const transport = resources.use(
      kafkaTransport({ brokers: brokersOf(space.url), groupId: `${topic}-group` }),
    )
    const storage = memoryStorage()
    const ingress = resources.use(
      createIngress({
        transport,
        source: topic,
        allowLossyDiscards: true,
        inbox: createInbox({ store: storage.inbox, contracts: [orderPlaced] }),
        contracts: [orderPlaced],
        requeueBackoff: { initialDelayMs: 300_000, maxDelayMs: 300_000, jitter: 'none' },
        authorizeDelivery({ messageId }) {
          if (messageId === '0') throw new TypeError('this one never works')
          return true
        },
      }),
    )
    await ingress.start()
    const headers = { 'litebus-contract-name': 'orders', 'litebus-contract-version': '1' }
    await transport.publisher.publish(
      Array.from({ length: 500 }, (_, number) => ({
        destination: topic,
        messageId: String(number),
        orderingKey: `key-${String(number % 50)}`,
        body: Buffer.from(JSON.stringify({ number })),
        headers,
      })),
    )
    await eventually(
      async () => {
        // Ten records have the key of the bad one.
        expect((await storage.inbox.statusCounts()).awaiting).toBe(490)
      },
      { expectation: 'all other keys to be stored' },
    )
  }, 60_000)
})
