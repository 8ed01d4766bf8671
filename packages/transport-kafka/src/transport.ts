import { isLiteBusError, type Transport } from '@litebus/core'
import { adoptLogger, brokerUnavailable, transportClosed, withTimeoutOr } from '@litebus/core/adapter'
import { boundDriver } from './bounded-driver.ts'
import { kafkaCapabilities } from './capabilities.ts'
import { configuredGroup, createKafkaConsumer } from './consuming/consumer.ts'
import { missingTopic, safeText } from './errors.ts'
import { createConfluentDriver } from './confluent/confluent-driver.ts'
import { isConfluentClient } from './confluent/confluent-client.ts'
import type { DescribedPartition, KafkaDriver } from './driver.ts'
import { createKafkaJsDriver } from './kafkajs/kafkajs-driver.ts'
import { loadKafkaJs } from './kafkajs/load-kafkajs.ts'
import { resolveKafkaOptions, type KafkaTransportOptions, type ResolvedKafkaOptions } from './options.ts'
import { createKafkaPublisher } from './publishing/publisher.ts'
import { createTopics } from './publishing/topics.ts'
import { kafkaServiceTopology } from './service-topology.ts'
import { createTokenRequests, type TokenRequests } from './token-requests.ts'

/**
 * Connects to Kafka lazily, and reconnects indefinitely after a connection loss.
 *
 * @throws OptionsError naming every wrong option.
 *
 * @example
 * ```ts
 * import { createBus } from '@litebus/bus'
 * import { defineContract } from '@litebus/core'
 * import { postgresStorage } from '@litebus/storage-postgres'
 * import { kafkaTransport } from '@litebus/transport-kafka'
 *
 * const bus = createBus({
 *   service: 'orders',
 *   storage: postgresStorage({ connection: process.env.DATABASE_URL }),
 *   transport: kafkaTransport({ brokers: 'kafka-1:9092,kafka-2:9092' }),
 *   publishes: [defineContract({ name: 'order.placed', version: 1, stream: 'orders' })],
 * })
 * ```
 */
export function kafkaTransport(given: KafkaTransportOptions): Transport {
  const options = resolveKafkaOptions(given)
  const { clock } = options
  const tokens = createTokenRequests(options)
  const driver = driverOf(options, tokens)
  const topics = createTopics(driver, options)
  const publisher = createKafkaPublisher(options, driver, topics)
  const asking = boundDriver(driver, { clock, limitMs: options.connectTimeoutMs })
  const groups = new Map<string, string>()
  const groupOf = (topic: string): string | undefined => groups.get(topic) ?? configuredGroup(options, topic)
  const consumer = createKafkaConsumer(options, driver, groupOf)
  let closing: Promise<void> | undefined

  const shut = async (): Promise<void> => {
    await consumer.close()
    await withTimeoutOr(publisher.close(), { clock, limitMs: options.closeTimeoutMs }, undefined)
    tokens.close()
    await withTimeoutOr(driver.close(), { clock, limitMs: options.closeTimeoutMs }, undefined)
  }
  const close = (): Promise<void> => (closing ??= shut())

  const probe = async (destination: string | undefined): Promise<void> => {
    if (consumer.closed) throw transportClosed('Kafka')
    try {
      const found = await (destination === undefined
        ? asking.ping().then(() => [])
        : asking.describeTopic(destination))
      if (found === undefined) throw missingTopic(destination ?? '')
      if (destination !== undefined) await expectWritable(destination, found)
    } catch (error) {
      if (isLiteBusError(error)) throw error
      const reasons = [error, tokens.failure ?? []].flat().map((one) => safeText(one, options))
      throw brokerUnavailable('Kafka does not answer', reasons.join('; '), error)
    }
  }

  /** An existing topic may still refuse writes: checks its leaders and in-sync replicas. */
  const expectWritable = async (topic: string, partitions: readonly DescribedPartition[]): Promise<void> => {
    const minimum = Number(
      (await asking.topicSetting(topic, 'min.insync.replicas').catch(() => undefined)) ?? 1,
    )
    for (const { partition, leader, replicas = minimum, inSync = replicas } of partitions) {
      // Kafka caps the minimum at the number of replicas.
      const needed = Math.min(minimum, replicas)
      const where = `partition ${String(partition)} of ${topic} is not writable`
      if (leader < 0) throw brokerUnavailable(where, 'it has no leader')
      if (inSync < needed)
        throw brokerUnavailable(
          where,
          `${String(inSync)} replicas are in sync, and ${String(needed)} are needed`,
        )
    }
  }

  /** Counts offsets, which include transaction markers and compacted records. */
  const countUncommitted = async (topic: string): Promise<number> => {
    const group = groupOf(topic)
    const committed = group === undefined ? undefined : await asking.committedOffsets({ group, topic })
    let count = 0
    for (const [partition, { first, end }] of await asking.offsetBounds(topic)) {
      const offset = committed?.get(partition)?.offset ?? first
      count += Number(end - (offset > first && offset <= end ? offset : first))
    }
    return count
  }

  return {
    system: 'kafka',
    keepsHeaderTypes: true,
    capabilitiesOf: () => kafkaCapabilities(options),
    readerOf: (topic) => JSON.stringify(['kafka', groupOf(topic) ?? null, topic]),
    spanAttributesOf: (topic, { deliveryId = '', partition = '' }) => ({
      'messaging.consumer.group.name': groupOf(topic) ?? '',
      'messaging.destination.partition.id': partition,
      'messaging.kafka.offset': Number(deliveryId.slice(deliveryId.lastIndexOf('-') + 1)),
    }),
    topologyOf: (service) => kafkaServiceTopology(service, { options, driver: asking, groups }),
    async loadClient() {
      if (options.client === undefined) await loadKafkaJs()
    },
    publisher,
    consumer,
    scanner: consumer.scanner,
    useGroup: (topic, group) => void groups.set(topic, group),
    estimateDepth: (topic) => countUncommitted(topic).catch(() => undefined),
    probe,
    close,
    [Symbol.asyncDispose]: close,
    adoptLogger(logger) {
      adoptLogger(options.logger, logger)
    },
  }
}

function driverOf(options: ResolvedKafkaOptions, tokens: TokenRequests): KafkaDriver {
  const { client } = options
  return client !== undefined && isConfluentClient(client)
    ? createConfluentDriver(options, client.kafka, tokens)
    : createKafkaJsDriver(options, client, tokens)
}
