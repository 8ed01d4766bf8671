import { expect, it } from '@jest/globals'
import { createKafkaJsDriver } from '../src/kafkajs/kafkajs-driver.ts'
import type { KafkaJsClient } from '../src/kafkajs/client-shape.ts'
import { resolveKafkaOptions, type KafkaTransportOptions } from '../src/options.ts'

/** A client whose producers answer for these partitions, whatever they were given. */
function clientAnswering(...partitions: readonly number[]): KafkaJsClient {
  const producer = {
    connect: () => Promise.resolve(),
    disconnect: () => Promise.resolve(),
    send: () =>
      Promise.resolve(partitions.map((partition) => ({ topicName: 'orders', partition, errorCode: 0 }))),
  }
  return { producer: () => producer } as unknown as KafkaJsClient
}

const record = (partition: number) => ({ partition, key: null, value: null, headers: {} })

async function write(client: KafkaJsClient): Promise<void> {
  const driver = createKafkaJsDriver(resolveKafkaOptions({ client: client }), client)
  const producer = await driver.openProducer()
  await producer.write('orders', [record(0), record(1), record(0)])
}

it('confirms a write when every partition has a response', async () => {
  await expect(write(clientAnswering(0, 1))).resolves.toBeUndefined()
})

it('fails the records of a partition without a response, even though the client resolves', async () => {
  await expect(write(clientAnswering(0))).rejects.toMatchObject({
    failures: [undefined, new Error('no answer for partition 1'), undefined],
  })
})

/** What a client is asked for with these options. */
async function askedFor(
  given: Partial<KafkaTransportOptions>,
): Promise<Record<'consumer' | 'producer', Record<string, unknown>>> {
  const asked = { consumer: {}, producer: {} }
  const refuse = (name: keyof typeof asked) => (options: object) => {
    asked[name] = options
    throw new Error('asked for')
  }
  const client = {
    consumer: refuse('consumer'),
    producer: refuse('producer'),
  } as unknown as KafkaJsClient
  const driver = createKafkaJsDriver(resolveKafkaOptions({ client, ...given }), client)
  const nothing = (): void => undefined
  const joining = async (): Promise<unknown> =>
    driver.join(
      { group: 'g', topic: 'orders' },
      {
        onAssigned: nothing,
        onRebalancing: () => Promise.resolve(),
        onRecords: () => Promise.resolve(),
        onAnswer: nothing,
        onEmptyRange: nothing,
        onConnectionLost: nothing,
        onEnded: nothing,
      },
    )
  await expect(joining()).rejects.toThrow('asked for')
  await expect(driver.openProducer()).rejects.toThrow('asked for')
  return asked
}

it.each([
  [{}, 1_114_112, 1_114_112],
  [{ maxMessageBytes: 5_000_000 }, 5_065_536, 5_065_536],
  [{ consumerOptions: { maxBytes: 5 } }, 1_114_112, 5],
])(
  'limits a fetch to the largest record batch by default: %j',
  async (options, maxBytesPerPartition, maxBytes) => {
    expect((await askedFor(options)).consumer).toMatchObject({ maxBytesPerPartition, maxBytes })
  },
)

it('disables automatic consumer restarts, regardless of the retry options', async () => {
  const { consumer } = await askedFor({
    consumerOptions: {
      retry: { retries: 3, restartOnFailure: () => Promise.resolve(true) },
      allowAutoTopicCreation: true,
    },
  })
  const { retries, restartOnFailure } = consumer['retry'] as {
    retries: number
    restartOnFailure: () => Promise<boolean>
  }
  expect([retries, await restartOnFailure(), consumer['allowAutoTopicCreation']]).toEqual([3, false, false])
})

it('forces an idempotent producer and explicit partitions, regardless of the producer options', async () => {
  const { producer } = await askedFor({
    producerOptions: { idempotent: false, createPartitioner: () => () => 0, allowAutoTopicCreation: true },
  })
  const partitioner = (producer['createPartitioner'] as () => (of: object) => number)()
  expect(partitioner({ message: { partition: 7 } })).toBe(7)
  expect(producer).toMatchObject({ idempotent: true, allowAutoTopicCreation: false })
})
