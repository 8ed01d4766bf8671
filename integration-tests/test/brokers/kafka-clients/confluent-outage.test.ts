import { stat } from 'node:fs/promises'
import { expect, test } from '@jest/globals'
import type { Delivery } from '@litebus/core/adapter'
import { confluentClient, kafkaTransport } from '@litebus/transport-kafka'
import { startProxiedNode } from '../../../support/kafka/proxied-node.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { createKafkaTopic, withKafkaAdmin } from '../../../support/services/kafka/kafka-client.ts'
import { eventually, until } from '../../../support/services/index.ts'

await describeWithServices(
  'in an outage of Kafka, with @confluentinc/kafka-javascript,',
  ['startKafkaCluster', 'confluentPackage'],
  ({ confluentPackage: { KafkaJS } }) => {
    test('a publish ends ambiguous, and the client may still deliver it when the broker is back', async () => {
      await using resources = new AsyncDisposableStack()
      const { node, address, proxy } = resources.use(await startProxiedNode())
      const topic = 'outage'
      await withKafkaAdmin(node.url, (admin) => createKafkaTopic(admin, { topic, numPartitions: 1 }))
      const transport = resources.use(
        kafkaTransport({
          client: confluentClient(new KafkaJS.Kafka({ kafkaJS: { brokers: [address] } })),
          publishTimeoutMs: 8000,
        }),
      )
      const publish = async (messageId: string): Promise<string | undefined> => {
        const message = { destination: topic, messageId, body: Buffer.from('{}'), headers: {} }
        const [outcome] = await transport.publisher.publish([message])
        return outcome?.status
      }
      const records = (): Promise<number> =>
        withKafkaAdmin(node.url, async (admin) => {
          const [partition] = await admin.fetchTopicOffsets(topic)
          return Number(partition?.high)
        })
      expect(await publish('before')).toBe('confirmed')
      proxy.refuse()
      proxy.cut()
      expect(await publish('during')).toBe('ambiguous')
      expect(await records()).toBe(1)
      proxy.accept()
      await eventually(
        async () => {
          expect(await records()).toBe(2)
        },
        { expectation: 'the client to have kept retrying', timeoutMs: 30_000 },
      )
      expect(await publish('after')).toBe('confirmed')
    }, 90_000)

    test('unanswered commits and probes leave a thread for files', async () => {
      await using resources = new AsyncDisposableStack()
      const { node, address, proxy } = resources.use(await startProxiedNode())
      // No call ends by itself, so a full pool stays full.
      const never = 280_000
      const transport = resources.use(
        kafkaTransport({
          client: confluentClient(
            new KafkaJS.Kafka({ kafkaJS: { brokers: [address], requestTimeout: never } }),
          ),
          groupId: (topic) => topic,
          connectTimeoutMs: never,
          sessionTimeoutMs: never,
        }),
      )
      const topics = ['a', 'b', 'c', 'd', 'e']
      const held: Delivery[] = []
      for (const topic of topics) {
        await withKafkaAdmin(node.url, (admin) => createKafkaTopic(admin, { topic, numPartitions: 1 }))
        await transport.consumer.subscribe({ source: topic, maxInFlight: 1 }, (one) => held.push(one))
        await transport.publisher.publish([
          { destination: topic, messageId: topic, body: Buffer.from('{}'), headers: {} },
        ])
      }
      await until(() => held.length === topics.length)

      proxy.stall()
      const commits = Promise.all(held.map((delivery) => delivery.accept()))
      const probes = Promise.all(topics.map((topic) => transport.probe(topic)))
      let reads = 0
      await until(() => {
        void stat('.').then(() => (reads += 1))
        return reads > 20
      }).finally(() => {
        proxy.resume()
      })
      await probes
      expect(await commits).toEqual(topics.map(() => 'settled'))
    })
  },
)
