import { expect, it } from '@jest/globals'
import { isLiteBusError } from '@litebus/core'
import { kafkaTransport } from '@litebus/transport-kafka'
import type { Message, Transaction } from 'kafkajs'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import {
  brokersOf,
  createKafkaTopic,
  kafkaClient,
  withKafkaAdmin,
} from '../../../support/services/kafka/kafka-client.ts'
import { eventually, until, type KafkaService } from '../../../support/services/index.ts'

/** A topic of one partition, with what a subscription to it is handed. */
async function arrange(kafka: KafkaService, resources: AsyncDisposableStack, codec = 'producer') {
  const space = resources.use(await kafka.createTopics())
  const topic = `${space.prefix}topic`
  await withKafkaAdmin(space.url, (admin) =>
    createKafkaTopic(admin, {
      topic,
      numPartitions: 1,
      configEntries: [{ name: 'compression.type', value: codec }],
    }),
  )
  const texts: string[] = []
  const failures: unknown[] = []
  const subscribe = () =>
    resources
      .use(kafkaTransport({ brokers: brokersOf(space.url), groupId: topic, fetchMaxWaitMs: 50 }))
      .consumer.subscribe(
        { source: topic, maxInFlight: 10, onFailure: (error) => failures.push(error) },
        (delivery) => {
          texts.push(Buffer.from(delivery.message.body).toString())
          void delivery.accept()
        },
      )
  const begin = async (name: string): Promise<Transaction> => {
    const producer = kafkaClient(space.url).producer({ transactionalId: `${topic}-${name}` })
    await producer.connect()
    resources.defer(() => producer.disconnect())
    return producer.transaction()
  }
  const send = async (messages: Message[]) => {
    const producer = kafkaClient(space.url).producer()
    await producer.connect()
    await producer.send({ topic, messages })
    await producer.disconnect()
  }
  return { topic, texts, failures, subscribe, begin, send }
}

await describeWithServices('record batches of a Kafka topic', ['kafka'], ({ kafka }) => {
  it('are skipped where overlapping transactions were aborted, whatever their keys', async () => {
    await using resources = new AsyncDisposableStack()
    const { topic, texts, subscribe, begin, send } = await arrange(kafka, resources)
    const [first, second] = [await begin('first'), await begin('second')]
    await first.send({ topic, messages: [{ value: 'never' }] })
    await second.send({ topic, messages: [{ value: 'nor this' }] })
    await first.send({ topic, messages: [{ value: 'nor that', key: Buffer.alloc(4) }, { value: 'no' }] })
    await second.abort()
    await first.abort()
    await send([{ value: 'last' }])
    await subscribe()
    await eventually(
      () => {
        expect(texts).toContain('last')
      },
      { expectation: 'what follows the transactions' },
    )
    expect(texts).toEqual(['last'])
  }, 60_000)

  it('are read where the broker has compressed them with zstd', async () => {
    await using resources = new AsyncDisposableStack()
    const { texts, subscribe, send } = await arrange(kafka, resources, 'zstd')
    const values = ['small', 'large'.repeat(100_000)]
    await send(values.map((value) => ({ value })))
    await subscribe()
    await until(() => texts.length === values.length)
    expect(texts).toEqual(values)
  })

  it('fail the subscription when KafkaJS has no codec for them, with an error that says what to do', async () => {
    await using resources = new AsyncDisposableStack()
    const { texts, failures, subscribe, send } = await arrange(kafka, resources, 'lz4')
    await send([{ value: 'x' }])
    // The first fetch may fail before the subscription is handed out.
    await subscribe().catch((error: unknown) => failures.push(error))
    await eventually(
      () => {
        expect(failures).toHaveLength(1)
      },
      { expectation: 'the subscription to fail' },
    )
    expect(isLiteBusError(failures[0], 'TOPOLOGY_MISMATCH')).toBe(true)
    expect([String(failures[0]), texts]).toEqual([
      expect.stringMatching(/LZ4.*register it in CompressionCodecs/u),
      [],
    ])
  }, 60_000)
})
