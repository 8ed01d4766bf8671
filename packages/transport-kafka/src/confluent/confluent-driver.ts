import { WriteFailures, type KafkaDriver, type ProducedRecord } from '../driver.ts'
import { deleteWith } from '../deletion.ts'
import { missingTopic } from '../errors.ts'
import type { KafkaJsMessage } from '../kafkajs/client-shape.ts'
import { messageOf } from '../kafkajs/records.ts'
import type { ResolvedKafkaOptions } from '../options.ts'
import type { TokenRequests } from '../token-requests.ts'
import { createAdminQueue } from './admin-queue.ts'
import { createClientLog } from './client-log.ts'
import { adminSettings, consumerSettings, producerSettings } from './client-settings.ts'
import type { ConfluentKafka, ConfluentProducer } from './client-shape.ts'
import { isMissingTopic, protocolErrorOf, refusalOf } from './confluent-errors.ts'
import { joinGroup } from './membership.ts'
import { createThreadShare } from './thread-share.ts'
import { createTokenLogins } from './token-login.ts'

/** `@confluentinc/kafka-javascript`. */
export function createConfluentDriver(
  options: ResolvedKafkaOptions,
  kafka: ConfluentKafka,
  tokens: TokenRequests,
): KafkaDriver {
  const timeout = options.connectTimeoutMs
  const { clock, logger } = options
  const clientLogger = createClientLog(options)
  const inThread = createThreadShare()
  const producerLogin = createTokenLogins(kafka, tokens, options.producerOptions)
  const consumerLogin = createTokenLogins(kafka, tokens, options.consumerOptions)
  const admin = createAdminQueue({
    make: (onError, login) =>
      kafka.admin({ ...adminSettings(options, clientLogger(onError)), ...login.settings }),
    newLogin: createTokenLogins(kafka, tokens),
    inThread,
    limits: { clock, limitMs: timeout },
  })
  return {
    async openProducer() {
      // In an outage, a connect would take another thread, and fail without the cause.
      await admin.ping()
      const login = await producerLogin()
      const producer = kafka.producer({ ...producerSettings(options, clientLogger()), ...login.settings })
      await inThread(() => producer.connect())
      return {
        write: (topic, records) => write(producer, topic, records),
        close: () => inThread(() => login.exclusively(() => producer.disconnect())),
      }
    },
    async join(request, events) {
      await admin.ping()
      const login = await consumerLogin()
      return joinGroup({
        request,
        events,
        inThread,
        logger,
        joining: { clock, limitMs: options.joinTimeoutMs },
        commitTimeoutMs: options.closeTimeoutMs,
        makeConsumer: ({ onRebalance, onStatistics, onError }) =>
          kafka.consumer({
            ...consumerSettings(options, request.group, clientLogger(onError)),
            ...login.settings,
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
    identifyTopic: (topic) =>
      admin.call(async (to) => {
        const topics = await to.fetchTopicMetadata({ topics: [topic], timeout })
        const id = topics.find(({ name }) => name === topic)?.topicId?.base64
        // Reads the client's cache, and fails if the broker has sent no id.
        const cluster = await to.clusterId?.({ timeout: 0 }).catch(() => undefined)
        return id === undefined ? undefined : { id, cluster }
      }),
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
async function write(
  producer: ConfluentProducer,
  topic: string,
  records: readonly ProducedRecord[],
): Promise<void> {
  const writes = await Promise.allSettled(
    records.map((record) => producer.send({ topic, messages: [withBytes(messageOf(record))] })),
  )
  if (writes.every(({ status }) => status === 'fulfilled')) return
  throw new WriteFailures(
    writes.map((one) =>
      one.status === 'fulfilled' ? undefined : ((one.reason as unknown) ?? new Error('no reason given')),
    ),
  )
}

/** Works around this client's header handling: it truncates strings at the first NUL and treats empty buffers as null. */
function withBytes(message: KafkaJsMessage): KafkaJsMessage {
  const headers: Record<string, string | Buffer | Buffer[]> = {}
  for (const [name, value] of Object.entries(message.headers))
    headers[name] = Array.isArray(value) ? value : value.length === 0 ? '' : Buffer.from(value)
  return { ...message, headers }
}
