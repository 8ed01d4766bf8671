import { WriteFailures, type KafkaDriver, type KafkaDriverProducer } from '../driver.ts'
import { deleteWith } from '../deletion.ts'
import { missingTopic } from '../errors.ts'
import type { KafkaJsMessage } from '../kafkajs/client-shape.ts'
import { messageOf } from '../kafkajs/records.ts'
import type { ResolvedKafkaOptions } from '../options.ts'
import { createAdminQueue } from './admin-queue.ts'
import { createClientLog } from './client-log.ts'
import { adminSettings, consumerSettings, producerSettings } from './client-settings.ts'
import type { ConfluentKafka, ConfluentProducer } from './client-shape.ts'
import { isMissingTopic, protocolErrorOf, refusalOf } from './confluent-errors.ts'
import { joinGroup } from './membership.ts'
import { createThreadShare, type Semaphore } from './thread-share.ts'

/** `@confluentinc/kafka-javascript`. */
export function createConfluentDriver(options: ResolvedKafkaOptions, kafka: ConfluentKafka): KafkaDriver {
  const timeout = options.connectTimeoutMs
  const { clock, logger } = options
  const clientLogger = createClientLog(options)
  const inThread = createThreadShare()
  const admin = createAdminQueue({
    make: (onError) => kafka.admin(adminSettings(options, clientLogger(onError))),
    inThread,
    limits: { clock, limitMs: timeout },
  })
  return {
    async openProducer() {
      // In an outage, a connect would take another thread, and fail without the cause.
      await admin.ping()
      const producer = kafka.producer(producerSettings(options, clientLogger()))
      await inThread(() => producer.connect())
      return producerOf(producer, inThread)
    },
    async join(request, events) {
      await admin.ping()
      return joinGroup({
        request,
        events,
        inThread,
        logger,
        joining: { clock, limitMs: options.joinTimeoutMs },
        patienceMs: options.closeTimeoutMs,
        makeConsumer: ({ onRebalance, onStatistics, onError }) =>
          kafka.consumer({
            ...consumerSettings(options, request.group, clientLogger(onError)),
            rebalance_cb: onRebalance,
            stats_cb: ({ message }: { readonly message: string }) => {
              onStatistics(message)
            },
          }),
      })
    },
    async createTopic(topic, settings) {
      const request = { topics: [{ topic, ...settings }], timeout }
      await admin.call((to) => to.createTopics?.(request) ?? Promise.reject(missingTopic(topic)))
    },
    remove: (kind, name) =>
      admin[kind === 'group' ? 'callCoordinator' : 'call']((to) => deleteWith(to, kind, name)),
    protocolErrorOf,
    async describeTopic(topic) {
      try {
        const topics = await admin.call((to) => to.fetchTopicMetadata({ topics: [topic], timeout }))
        const found = topics.find(({ name }) => name === topic)
        return found?.partitions.map(({ partitionId, leader, replicas }) => ({
          partition: partitionId,
          leader,
          replicas: replicas?.length,
        }))
      } catch (error) {
        if (isMissingTopic(error)) return undefined
        throw error
      }
    },
    // This client has no API for reading topic configuration.
    topicSetting: () => Promise.resolve(undefined),
    // In 1.11.1, `describeGroups` ends the process with a segmentation fault if the broker reports an error for the group.
    countMembers: () => Promise.resolve(undefined),
    async topicId(topic) {
      const topics = await admin.call((to) => to.fetchTopicMetadata({ topics: [topic], timeout }))
      return topics.find(({ name }) => name === topic)?.topicId?.base64
    },
    async committedOffsets({ group, topic }) {
      const found = await admin.callCoordinator((to) =>
        to.fetchOffsets({ groupId: group, topics: [topic], timeout }),
      )
      const partitions = found.find(({ topic: name }) => name === topic)?.partitions ?? []
      return new Map(
        partitions
          .map(({ partition, offset, metadata }) => [partition, BigInt(offset), metadata ?? ''] as const)
          .filter(([, offset]) => offset >= 0n)
          .map(([partition, offset, metadata]) => [partition, { offset, metadata }]),
      )
    },
    async offsetBounds(topic) {
      const found = await admin.call((to) => to.fetchTopicOffsets(topic, { timeout }))
      // The client drops the error of a partition, and its offset of -1 would look like deleted records.
      const unknown = found.find(({ low, high }) => low.startsWith('-') || high.startsWith('-'))
      if (unknown !== undefined)
        throw new Error(
          `expected the offsets of partition ${String(unknown.partition)} of ${topic}, found none`,
        )
      return new Map(
        found.map(({ partition, low, high }) => [partition, { first: BigInt(low), end: BigInt(high) }]),
      )
    },
    refusalOf,
    ping: admin.ping,
    close: () => admin.close(),
  }
}

/** Sends each record in its own call: a failed call with several records does not report which were stored. */
function producerOf(producer: ConfluentProducer, inThread: Semaphore): KafkaDriverProducer {
  return {
    async write(topic, records) {
      const writes = await Promise.allSettled(
        records.map((record) => producer.send({ topic, messages: [withBytes(messageOf(record))] })),
      )
      if (writes.every(({ status }) => status === 'fulfilled')) return
      throw new WriteFailures(
        writes.map((write) =>
          write.status === 'fulfilled'
            ? undefined
            : ((write.reason as unknown) ?? new Error('no reason given')),
        ),
      )
    },
    close: () => inThread(() => producer.disconnect()),
  }
}

/** Works around this client's header handling: it truncates strings at the first NUL and treats empty buffers as null. */
function withBytes(message: KafkaJsMessage): KafkaJsMessage {
  const headers: Record<string, string | Buffer | Buffer[]> = {}
  for (const [name, value] of Object.entries(message.headers))
    headers[name] = Array.isArray(value) ? value : value.length === 0 ? '' : Buffer.from(value)
  return { ...message, headers }
}
