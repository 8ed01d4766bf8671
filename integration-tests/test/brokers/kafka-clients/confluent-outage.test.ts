import { stat } from 'node:fs/promises'
import { expect, test } from '@jest/globals'
import { confluentClient, kafkaTransport } from '@litebus/transport-kafka'
import { startProxiedNode } from '../../../support/kafka/proxied-node.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { brokersOf, createKafkaTopic, withKafkaAdmin } from '../../../support/services/kafka/kafka-client.ts'
import { eventually, until } from '../../../support/services/index.ts'
import { keepLog } from '../../../support/transports/open-source.ts'

await describeWithServices(
  'in an outage of Kafka, with @confluentinc/kafka-javascript,',
  ['startKafkaCluster', 'confluentPackage'],
  ({ startKafkaCluster, confluentPackage: { KafkaJS } }) => {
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

    test('unanswered probes leave a thread for files', async () => {
      await using resources = new AsyncDisposableStack()
      const { address, proxy } = resources.use(await startProxiedNode())
      const client = confluentClient(new KafkaJS.Kafka({ kafkaJS: { brokers: [address] } }))
      proxy.stall()
      // No call ends by itself, so a full pool stays full.
      const probes = Array.from({ length: 5 }, () =>
        resources
          .use(kafkaTransport({ client, connectTimeoutMs: 280_000 }))
          .probe('missing')
          .catch(String),
      )
      let reads = 0
      await until(() => {
        void stat('.').then(() => (reads += 1))
        return reads > 20
      }).finally(() => {
        proxy.resume()
      })
      expect(await Promise.all(probes)).toEqual(Array(5).fill(expect.stringContaining('found none')))
    })

    test('a commit that the broker refuses is logged and repeated', async () => {
      await using cluster = await startKafkaCluster({
        nodes: 1,
        settings: { 'offset.metadata.max.bytes': '1' },
      })
      await withKafkaAdmin(cluster.url, (admin) => createKafkaTopic(admin, { topic: 't', numPartitions: 1 }))
      const client = confluentClient(new KafkaJS.Kafka({ kafkaJS: { brokers: brokersOf(cluster.url) } }))
      const { logger, text } = keepLog()
      await using transport = kafkaTransport({ client, groupId: 'g', logger })
      await transport.consumer.subscribe({ source: 't', maxInFlight: 1 }, () => undefined)
      await eventually(
        () => {
          expect(text()).toMatch(/(?:could not be committed.*?metadata string too large.*?){2}/u)
        },
        { expectation: 'two refusals of the first commit' },
      )
    })
  },
)
