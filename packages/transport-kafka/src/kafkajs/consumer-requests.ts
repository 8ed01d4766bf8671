import type { Logger } from '@litebus/core'
import { warnOfMissingInternal } from '@litebus/core/adapter'
import { hideAborted, type FetchedPartition } from './aborted-records.ts'
import type { ClientSettings } from './client-settings.ts'
import type { KafkaJsConsumer } from './client-shape.ts'
import { clusterFactoryOf } from './request-queues.ts'
import type { ClientInUse } from './own-clients.ts'

type ByTopic<Partition> = readonly { partitions: readonly Partition[] }[]

interface PartitionOffset {
  readonly partition: number
  offset: string | number
}

interface Broker {
  fetch: (request: object) => Promise<{ readonly responses: ByTopic<FetchedPartition> }>
  offsetFetch: (request: object) => Promise<{ readonly responses: ByTopic<PartitionOffset> }>
  offsetCommit: (request: { readonly topics: ByTopic<PartitionOffset> }) => Promise<unknown>
}

interface Cluster {
  findBroker?: (node: object) => Promise<Broker>
}

/** Creates a consumer of one topic whose requests are corrected. Other consumers of the client stay as they are. */
export function createConsumer(
  { client, raw }: Pick<ClientInUse, 'client' | 'raw'>,
  settings: ClientSettings,
  logger: Logger,
): KafkaJsConsumer {
  const key = clusterFactoryOf(raw)
  if (key === undefined) {
    const effect = 'records of overlapping aborted transactions can be handled'
    warnOfMissingInternal(logger, { sdk: 'kafkajs', internal: 'Cluster.findBroker', effect })
    return client.consumer(settings)
  }
  const create = Reflect.get(raw, key) as (options: object) => Cluster
  Reflect.set(raw, key, (options: object) => withCorrectedBrokers(create(options)))
  try {
    return client.consumer(settings)
  } finally {
    Reflect.set(raw, key, create)
  }
}

function withCorrectedBrokers(cluster: Cluster): Cluster {
  const find = cluster.findBroker?.bind(cluster)
  if (find === undefined) return cluster
  const corrected = new WeakSet<Broker>()
  const resets = new Set<number>()
  cluster.findBroker = async (node) => {
    const broker = await find(node)
    if (corrected.has(broker)) return broker
    corrected.add(broker)
    filterFetches(broker)
    keepResetsLocal(broker, resets)
    return broker
  }
  return cluster
}

function filterFetches(broker: Broker): void {
  const fetch = broker.fetch.bind(broker)
  broker.fetch = async (request) => {
    const response = await fetch(request)
    for (const topic of response.responses) topic.partitions = topic.partitions.map(hideAborted)
    return response
  }
}

/**
 * KafkaJS resets an offset that is out of range by committing -2 and reading it back. That would erase the group's
 * offset, which is the only record of what it has missed.
 */
function keepResetsLocal(broker: Broker, resets: Set<number>): void {
  const [commit, read] = [broker.offsetCommit.bind(broker), broker.offsetFetch.bind(broker)]
  broker.offsetCommit = async (request) => {
    const first = request.topics[0]?.partitions[0]
    if (first !== undefined && Number(first.offset) < 0) resets.add(first.partition)
    else await commit(request)
  }
  broker.offsetFetch = async (request) => {
    const response = await read(request)
    for (const one of response.responses.flatMap(({ partitions }) => partitions))
      if (resets.delete(one.partition)) one.offset = '-1'
    return response
  }
}
