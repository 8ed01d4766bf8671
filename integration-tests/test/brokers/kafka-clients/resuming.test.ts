import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import type { Logger } from '@litebus/core'
import { confluentClient, kafkaTransport } from '@litebus/transport-kafka'
import type { Admin } from 'kafkajs'
import { kafkaClients } from '../../../support/kafka/foreign-topic.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { eventually, until } from '../../../support/services/index.ts'
import { committedOffsets } from '../../../support/services/kafka/group-offsets.ts'
import {
  brokersOf,
  createKafkaTopic,
  kafkaClient,
  withKafkaAdmin,
} from '../../../support/services/kafka/kafka-client.ts'
import { startKafkaNode } from '../../../support/services/kafka/start-kafka-cluster.ts'
import type { ServiceNode } from '../../../support/services/service-node.ts'
import { keepLog } from '../../../support/transports/open-source.ts'

type Client = (typeof kafkaClients)[number]

/** A topic of one partition. Its group has the same name. */
interface Place {
  readonly node: ServiceNode
  readonly topic: string
}

const ask = <T>({ node }: Place, use: (admin: Admin) => Promise<T>): Promise<T> =>
  withKafkaAdmin(node.url, use)

async function create(place: Place, ...values: string[]): Promise<Place> {
  const { node, topic } = place
  await ask(place, (admin) => createKafkaTopic(admin, { topic }))
  await ask(place, (admin) => committedOffsets(admin, { group: topic, topic }))
  await append({ node, topic }, ...values)
  return place
}

async function append({ node, topic }: Place, ...values: string[]): Promise<void> {
  const producer = kafkaClient(node.url).producer()
  await producer.connect()
  await producer.send({ topic, messages: values.map((value) => ({ value })) })
  await producer.disconnect()
}

async function committed(place: Place) {
  const [found] = await ask(place, (admin) =>
    admin.fetchOffsets({ groupId: place.topic, topics: [place.topic] }),
  )
  return { offset: Number(found?.partitions[0]?.offset), metadata: found?.partitions[0]?.metadata ?? '' }
}

/** Commits as another program does. */
async function commit({ node, topic }: Place, offset: number, metadata: string): Promise<void> {
  const consumer = kafkaClient(node.url).consumer({ groupId: topic, maxWaitTimeInMs: 100 })
  await consumer.subscribe({ topic })
  await consumer.run({ autoCommit: false, eachMessage: () => Promise.resolve() })
  await consumer.commitOffsets([{ topic, partition: 0, offset: String(offset), metadata }])
  await consumer.disconnect()
}

await describeWithServices(
  'a Kafka group',
  ['startKafkaCluster', 'confluentPackage'],
  ({ confluentPackage: { KafkaJS } }) => {
    const servers = new AsyncDisposableStack()
    let old: ServiceNode
    let next: ServiceNode
    let topics = 0
    const newTopic = (): string => `payments-${String((topics += 1))}`
    beforeAll(async () => {
      const start = async () => servers.use(await startKafkaNode())
      ;[old, next] = await Promise.all([start(), start()])
    }, 180_000)
    afterAll(() => servers.disposeAsync())

    const confluent = (node: ServiceNode) =>
      new KafkaJS.Kafka({ kafkaJS: { brokers: brokersOf(node.url), logLevel: 0 } })

    /** Runs a member until it has committed the end of the topic, and returns what it has received. */
    const read = async (
      client: Client,
      place: Place,
      logger: Logger = keepLog().logger,
    ): Promise<string[]> => {
      const { node, topic } = place
      const access =
        client === 'KafkaJS' ? { brokers: brokersOf(node.url) } : { client: confluentClient(confluent(node)) }
      await using transport = kafkaTransport({ ...access, groupId: topic, logger })
      const values: string[] = []
      await transport.consumer.subscribe({ source: topic, maxInFlight: 8 }, (delivery) => {
        values.push(Buffer.from(delivery.message.body).toString())
        void delivery.accept()
      })
      const [bounds] = await ask(place, (admin) => admin.fetchTopicOffsets(topic))
      await until(async () => values.length > 0 && (await committed(place)).offset === Number(bounds?.high))
      return values
    }

    /** About every second topic id is written differently in the two base64 alphabets. */
    const createWithAmbiguousId = async (...values: string[]): Promise<Place & { readonly id: string }> => {
      const admin = confluent(old).admin({})
      await using resources = new AsyncDisposableStack()
      await admin.connect()
      resources.defer(() => admin.disconnect())
      for (;;) {
        const place = await create({ node: old, topic: newTopic() }, ...values)
        const [found] = await admin.fetchTopicMetadata({ topics: [place.topic] })
        const id = found?.topicId?.base64 ?? '/'
        if (/[+/]/u.test(id)) return { ...place, id }
      }
    }

    describe.each(kafkaClients)('with %s', (client) => {
      const other = client === 'KafkaJS' ? 'Confluent' : 'KafkaJS'

      test('resumes after the other client, and writes the topic id as release 1.2 reads it', async () => {
        const place = await createWithAmbiguousId('a', 'b')
        await read(other, place)
        await append(place, 'c')
        expect(await read(client, place)).toEqual(['c'])
        const id = client === 'KafkaJS' ? Buffer.from(place.id, 'base64').toString('base64url') : place.id
        expect((await committed(place)).metadata).toContain(`"log":"${id}"`)
      }, 120_000)

      test('resumes with the attempts that release 1.2 has committed through the other client', async () => {
        const place = await createWithAmbiguousId('a', 'b')
        const [log, end] =
          other === 'KafkaJS' ? [Buffer.from(place.id, 'base64').toString('base64url'), ''] : [place.id, '\0']
        await commit(place, 1, `{"litebus":1,"retries":[["1",3,0]],"formerUntil":"0","log":"${log}"}${end}`)
        const access =
          client === 'KafkaJS' ? { brokers: brokersOf(old.url) } : { client: confluentClient(confluent(old)) }
        await using transport = kafkaTransport({ ...access, groupId: place.topic })
        const seen: unknown[] = []
        await transport.consumer.subscribe(
          { source: place.topic, maxInFlight: 8 },
          ({ deliveryId, attempt }) => {
            seen.push([deliveryId, attempt])
          },
        )
        await eventually(
          () => {
            expect(seen).toEqual([[`${place.topic}-0-1`, 3]])
          },
          { expectation: 'the requeued record' },
        )
      }, 120_000)

      // MirrorMaker 2 copies the remaining records from offset 0, translates the group's offset, and keeps its metadata.
      test.each([
        ['this release', (metadata: string) => metadata],
        ['release 1.2', (metadata: string) => metadata.replace(/,"cluster":"[^"]*"/u, '')],
      ])(
        'resumes on another cluster at an offset that was translated from a commit of %s',
        async (_, asCommitted) => {
          const topic = newTopic()
          const source = await create({ node: old, topic }, 'expired', 'a', 'b')
          await read(client, source)
          const { offset, metadata } = await committed(source)
          const target = await create({ node: next, topic }, 'a', 'b', 'c')
          await commit(target, offset - 1, asCommitted(metadata))
          expect(await read(client, target)).toEqual(['c'])
        },
        120_000,
      )

      test('resumes at the offset that kafka-consumer-groups has set', async () => {
        const place = await create({ node: old, topic: newTopic() }, 'a', 'b', 'c')
        await read(client, place)
        await old.ctl([
          ...[
            'org.apache.kafka.tools.consumer.group.ConsumerGroupCommand',
            '--bootstrap-server',
            ...brokersOf(old.url),
          ],
          ...[
            '--group',
            place.topic,
            '--topic',
            place.topic,
            '--reset-offsets',
            '--to-offset',
            '1',
            '--execute',
          ],
        ])
        expect(await read(client, place)).toEqual(['b', 'c'])
      }, 120_000)

      test('reads a recreated topic from its start, although the other client has committed to it late', async () => {
        const place = await create({ node: old, topic: newTopic() }, 'a', 'b')
        await read(other, place)
        const { offset, metadata } = await committed(place)
        await ask(place, async (admin) => {
          await admin.deleteTopics({ topics: [place.topic] })
          await until(async () => !(await admin.listTopics()).includes(place.topic))
        })
        await create(place, 'c', 'd', 'e')
        await commit(place, offset, metadata)
        const { logger, text } = keepLog()
        expect(await read(client, place, logger)).toEqual(['c', 'd', 'e'])
        expect(text()).toContain('deleted and recreated')
      }, 120_000)
    })
  },
)
