import { expect, it } from '@jest/globals'
import { createOutbox, createOutboxProcessor } from '@litebus/outbox'
import { memoryStorage } from '@litebus/storage-memory'
import { kafkaTransport } from '@litebus/transport-kafka'
import { orderPlaced } from '../../../support/relay/orders-outbox.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { brokersOf, createKafkaTopic, withKafkaAdmin } from '../../../support/services/kafka/kafka-client.ts'
import { eventually } from '../../../support/services/index.ts'

const count = 30

await describeWithServices(
  'a Kafka topic without enough replicas in sync',
  ['startKafkaCluster'],
  ({ startKafkaCluster }) => {
    it('keeps the messages of an outbox waiting, spends none of their attempts, and is logged as refusing messages', async () => {
      await using resources = new AsyncDisposableStack()
      const cluster = resources.use(await startKafkaCluster({ nodes: 3 }))
      const topic = 'orders'
      await withKafkaAdmin(cluster.url, (admin) =>
        createKafkaTopic(admin, {
          topic,
          replicaAssignment: [{ partition: 0, replicas: [1, 2] }],
          configEntries: [{ name: 'min.insync.replicas', value: '2' }],
        }),
      )
      const lines: string[] = []
      const tell = (line: string): unknown => lines.push(line)
      const logger = { debug: () => undefined, info: tell, warn: tell, error: tell }
      const transport = resources.use(kafkaTransport({ brokers: brokersOf(cluster.url), logger }))
      await transport.probe(topic)
      await cluster.nodes[1]?.kill()
      await eventually(
        () => expect(transport.probe(topic)).rejects.toThrow(/1 replicas are in sync, and 2/u),
        {
          expectation: 'the topic to be short of replicas',
          timeoutMs: 60_000,
        },
      )
      const storage = memoryStorage()
      const outbox = createOutbox({ store: storage.outbox, contracts: [orderPlaced] })
      for (let number = 0; number < count; number++) await outbox.enqueue(orderPlaced, { number }, { topic })
      const backoff = { initialDelayMs: 10, maxDelayMs: 50 }
      const relay = resources.use(
        createOutboxProcessor({ store: storage.outbox, transport, logger, backoff, maxAttempts: 2 }),
      )
      relay.start()
      await eventually(
        () => {
          expect(lines).toContain('destination refuses messages: they wait, and no attempt is spent')
        },
        { expectation: 'a log line that the destination refuses messages' },
      )
      await cluster.nodes[1]?.start()
      await eventually(
        async () => {
          const rest = { awaiting: 0, leased: 0, retryScheduled: 0, parked: 0 }
          expect(await storage.outbox.statusCounts()).toMatchObject(rest)
        },
        { expectation: 'all to be published', timeoutMs: 90_000 },
      )
      expect(lines.filter((line) => line.startsWith('writes failed')).length).toBeLessThan(5)
    }, 240_000)
  },
)
