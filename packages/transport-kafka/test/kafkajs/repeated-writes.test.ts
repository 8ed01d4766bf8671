import { createRequire } from 'node:module'
import { expect, it } from '@jest/globals'
import { silentLogger } from '@litebus/core'
import { kafkaTransport, type KafkaJsClient } from '@litebus/transport-kafka'

const require = createRequire(import.meta.url)
const createProducer = require('kafkajs/src/producer') as (settings: object) => unknown
const { createLogger } = require('kafkajs/src/loggers') as { createLogger: (settings: object) => unknown }
const { createErrorFromCode } = require('kafkajs/src/protocol/error') as {
  createErrorFromCode: (code: number) => Error
}

const codes = { notLeader: 6, timedOut: 7, tooLarge: 10, fewReplicas: 19, fewAfterAppend: 20, noRight: 29 }
const fail = (name: keyof typeof codes): Promise<never> => Promise.reject(createErrorFromCode(codes[name]))
const nothing = (): Promise<void> => Promise.resolve()

interface Produce {
  readonly producerId: number
  readonly topicData: readonly {
    readonly partitions: readonly {
      readonly partition: number
      readonly firstSequence: number
      readonly messages: readonly { readonly value: Buffer }[]
    }[]
  }[]
}

interface Script {
  /** Each partition's leader as the producer sees it; the transport is told that node 1 leads all. */
  readonly leaders: readonly number[]
  /** A node stores a request when this resolves. */
  readonly onProduce: (nodeId: number) => Promise<void>
  readonly onRefresh?: () => Promise<void>
}

/** The KafkaJS producer with fake nodes, which acknowledge a repeated sequence number without storing the write. */
function arrange({ leaders, onProduce, onRefresh = nothing }: Script) {
  const stored = new Map<string, readonly string[]>()
  const counts = { producers: 0, lookups: 0 }
  const nodes = [0, 1, 2, 3].map((nodeId) => ({
    nodeId,
    initProducerId: () => ({ producerId: (counts.producers += 1), producerEpoch: 0 }),
    async produce({ producerId, topicData }: Produce) {
      const partitions = topicData.flatMap((topic) => topic.partitions)
      if (partitions.length > 0) await onProduce(nodeId)
      for (const { partition, firstSequence, messages } of partitions) {
        const key = [producerId, partition, firstSequence].join()
        stored.set(key, stored.get(key) ?? messages.map(({ value }) => value.toString()))
      }
      return { topics: [{ topicName: 'orders', partitions }] }
    },
  }))
  const partitions = leaders.map((_, partitionId) => ({ partitionId, leader: 1 }))
  const cluster = {
    connect: nothing,
    disconnect: nothing,
    isConnected: () => true,
    addMultipleTargetTopics: nothing,
    refreshMetadataIfNecessary: nothing,
    refreshMetadata: onRefresh,
    findTopicPartitionMetadata: () => leaders.map((leader, partitionId) => ({ partitionId, leader })),
    findLeaderForPartitions: (_: string, wanted: readonly string[]) =>
      Object.fromEntries(
        leaders.map((node) => [node, wanted.map(Number).filter((one) => leaders[one] === node)]),
      ),
    findControllerBroker: () => nodes[0],
    findBroker: ({ nodeId }: { readonly nodeId: string }) => nodes[Number(nodeId)],
  }
  const logger = createLogger({ level: 0, logCreator: () => nothing })
  const client = {
    producer: (settings: object) => createProducer({ ...settings, cluster, logger }),
    consumer: nothing,
    admin: () => ({
      connect: nothing,
      disconnect: nothing,
      fetchTopicMetadata() {
        counts.lookups += 1
        return Promise.resolve({ topics: [{ name: 'orders', partitions }] })
      },
    }),
  } as unknown as KafkaJsClient
  const producerOptions = { retry: { initialRetryTime: 1 } }
  const transport = kafkaTransport({ client, producerOptions, logger: silentLogger })
  return {
    counts,
    stored: () => [...stored.values()].flat().sort(),
    async publish(...ids: readonly string[]) {
      const outcomes = await transport.publisher.publish(
        ids.map((id) => ({ destination: 'orders', messageId: id, body: Buffer.from(id), headers: {} })),
      )
      return outcomes.map(({ status }) => status)
    },
    [Symbol.asyncDispose]: () => transport.close(),
  }
}

it('stores every confirmed record after the client retried a write to another leader', async () => {
  const leaders = [1, 2]
  const repeated = Promise.withResolvers<undefined>()
  await using kafka = arrange({
    leaders,
    onProduce(nodeId) {
      if (nodeId === 1) return repeated.promise.then(() => fail('notLeader'))
      leaders.fill(3)
      if (nodeId === 2) return fail('notLeader')
      repeated.resolve(undefined)
      return nothing()
    },
  })
  expect(await kafka.publish('a', 'b')).toEqual(['confirmed', 'confirmed'])
  expect(await kafka.publish('c', 'd')).toEqual(['confirmed', 'confirmed'])
  expect(kafka.stored()).toEqual(['a', 'b', 'c', 'd'])
  await kafka.publish('e', 'f')
  expect(kafka.counts).toEqual({ producers: 2, lookups: 2 })
})

it('keeps its producer after a write was retried on the same node', async () => {
  let requests = 0
  await using kafka = arrange({
    leaders: [1, 1],
    onProduce: () => (requests++ === 0 ? fail('timedOut') : nothing()),
  })
  await kafka.publish('a', 'b')
  await kafka.publish('c', 'd')
  expect([kafka.stored(), kafka.counts.producers]).toEqual([['a', 'b', 'c', 'd'], 1])
})

it.each<[readonly (keyof typeof codes)[], string]>([
  [['timedOut', 'fewReplicas', 'fewReplicas'], 'ambiguous'],
  [['fewReplicas', 'fewAfterAppend', 'fewReplicas'], 'ambiguous'],
  [['timedOut', 'noRight'], 'ambiguous'],
  [['fewReplicas', 'fewReplicas', 'fewReplicas'], 'rejected'],
  [['tooLarge'], 'rejected'],
])('reports rejected only if every attempt of the client was refused: %j is %s', async (answers, status) => {
  const left = [...answers]
  await using kafka = arrange({ leaders: [1], onProduce: () => fail(left.shift() ?? 'timedOut') })
  expect(await kafka.publish('a')).toEqual([status])
})

it('keeps a timed-out write ambiguous when the following metadata request is refused', async () => {
  await using kafka = arrange({
    leaders: [1],
    onProduce: () => fail('timedOut'),
    onRefresh: () => fail('noRight'),
  })
  expect(await kafka.publish('a')).toEqual(['ambiguous'])
})
