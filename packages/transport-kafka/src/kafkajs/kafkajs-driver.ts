import { withTimeout, withTimeoutOr } from '@litebus/core/adapter'
import { createAdminCalls } from '../admin-calls.ts'
import { deleteWith } from '../deletion.ts'
import {
  WriteFailures,
  type GroupTopic,
  type KafkaDriver,
  type KafkaDriverProducer,
  type ProducedRecord,
} from '../driver.ts'
import { missingTopic } from '../errors.ts'
import { joinWaitMs } from '../join-wait.ts'
import type { ResolvedKafkaOptions } from '../options.ts'
import { createTokenRequests, type TokenRequests } from '../token-requests.ts'
import type { KafkaJsClient, KafkaJsProducer } from './client-shape.ts'
import { adminSettings, consumerSettings, producerSettings } from './client-settings.ts'
import { assertCodec } from './codecs.ts'
import { createConsumer } from './consumer-requests.ts'
import { isAnswer, protocolErrorOf, refusalOf } from './kafkajs-errors.ts'
import { loadKafkaJs } from './load-kafkajs.ts'
import { joinGroup } from './membership.ts'
import { messageOf } from './records.ts'
import { borrowClient, createClients, type KafkaJsClients } from './own-clients.ts'
import { topicIdAdmin } from './topic-id.ts'
import { watchAttempts } from './write-attempts.ts'

/** Time allowed for a response beyond the broker's own timeout, in milliseconds. */
const answerMs = 5000

/** The driver for KafkaJS. It uses the given client, or loads KafkaJS on first use and creates its own. */
export function createKafkaJsDriver(
  options: ResolvedKafkaOptions,
  given: KafkaJsClient | undefined,
  tokens: TokenRequests = createTokenRequests(options),
): KafkaDriver {
  if (given !== undefined) {
    // Registers zstd. A client of a compatible package works without KafkaJS.
    loadKafkaJs().catch(() => undefined)
    return driverOf(options, borrowClient(given))
  }
  let loading: Promise<KafkaDriver> | undefined
  const loaded = (): Promise<KafkaDriver> =>
    (loading ??= loadKafkaJs().then((kafkajs) => driverOf(options, createClients(options, kafkajs, tokens))))
  return {
    async openProducer() {
      const driver = await loaded()
      assertCodec(await loadKafkaJs(), options.compression)
      return driver.openProducer()
    },
    join: async (...args) => (await loaded()).join(...args),
    createTopic: async (...args) => (await loaded()).createTopic(...args),
    remove: async (...args) => (await loaded()).remove(...args),
    protocolErrorOf,
    describeTopic: async (topic) => (await loaded()).describeTopic(topic),
    topicSetting: async (...args) => (await loaded()).topicSetting(...args),
    countMembers: async (group) => (await loaded()).countMembers(group),
    identifyTopic: async (topic) => (await loaded()).identifyTopic(topic),
    committedOffsets: async (request) => (await loaded()).committedOffsets(request),
    offsetBounds: async (topic) => (await loaded()).offsetBounds(topic),
    refusalOf,
    ping: async () => (await loaded()).ping(),
    close: async () => (await loading)?.close(),
  }
}

function driverOf(options: ResolvedKafkaOptions, clients: KafkaJsClients): KafkaDriver {
  const { clock, closeTimeoutMs: limitMs } = options
  // Longer than the broker's wait for its replicas, so that its timeout response arrives first.
  const producing = clients.open({ requestTimeoutMs: options.publishTimeoutMs + answerMs })
  const asking = clients.open({ requestTimeoutMs: options.connectTimeoutMs })
  const limits = { clock, limitMs: options.joinTimeoutMs }
  const admin = createAdminCalls({ make: () => asking.client.admin(adminSettings()), isAnswer, limits })
  const logs = createAdminCalls({ make: () => topicIdAdmin(asking.raw, options.logger), isAnswer, limits })
  const offsetBounds: KafkaDriver['offsetBounds'] = async (topic) => {
    const found = await admin.call((to) => to.fetchTopicOffsets(topic))
    return new Map(
      found.map(({ partition, low, high }) => [partition, { first: BigInt(low), end: BigInt(high) }]),
    )
  }

  /** Other topics that group members consume. Empty with a custom assigner, which may support several topics. */
  const otherTopicsOf = async ({ group, topic }: GroupTopic): Promise<readonly string[]> => {
    if (options.consumerOptions['partitionAssigners'] !== undefined) return []
    const { groups } = await admin.call(
      (to) => to.describeGroups?.([group]) ?? Promise.resolve({ groups: [] }),
    )
    const members = groups.flatMap((found) => found.members)
    const { MemberMetadata } = (await loadKafkaJs()).AssignerProtocol
    const topics = members.flatMap(
      ({ memberMetadata }) => MemberMetadata.decode(memberMetadata)?.topics ?? [],
    )
    return [...new Set(topics)].filter((name) => name !== topic)
  }

  return {
    async openProducer() {
      const producer = producing.client.producer(producerSettings(options))
      try {
        await producer.connect()
      } catch (error) {
        void producer.disconnect().catch(() => undefined)
        throw error
      }
      return producerOf(producer, options)
    },
    async join(request, events, { recorded = false } = {}) {
      const consuming = clients.open({
        // Members wait for the group leader's assignment, or for its session to time out if it has died.
        requestTimeoutMs: options.sessionTimeoutMs + answerMs,
        onLost: events.onConnectionLost,
      })
      const consumer = createConsumer(consuming, consumerSettings(options, request.group), options.logger)
      try {
        const joining = joinGroup(consumer, request, {
          events,
          recorded,
          connections: consuming,
          otherTopics: () => otherTopicsOf(request),
          firstOffset: async (partition) => (await offsetBounds(request.topic)).get(partition)?.first ?? 0n,
        })
        const member = await withTimeout(joining, { clock, limitMs: joinWaitMs(options) }, (late) =>
          late.leave(),
        )
        return {
          ...member,
          async leave() {
            await withTimeoutOr(member.leave(), { clock, limitMs }, undefined)
            consuming.destroy()
          },
        }
      } catch (error) {
        consuming.destroy()
        throw error
      }
    },
    async createTopic(topic, settings) {
      const request = { topics: [{ topic, ...settings }], waitForLeaders: false }
      await admin.call((to) => to.createTopics?.(request) ?? Promise.reject(missingTopic(topic)))
    },
    remove: (kind, name) => admin.call((to) => deleteWith(to, kind, name)),
    protocolErrorOf,
    async describeTopic(topic) {
      try {
        const { topics } = await admin.call((to) => to.fetchTopicMetadata({ topics: [topic] }))
        const found = topics.find(({ name }) => name === topic)
        return found?.partitions.map(({ partitionId, leader, isr, replicas }) => ({
          partition: partitionId,
          leader,
          inSync: isr?.length,
          replicas: replicas?.length,
        }))
      } catch (error) {
        if (missingTopicErrors.has(protocolErrorOf(error) ?? '')) return undefined
        throw error
      }
    },
    countMembers: (group) =>
      admin.call(async (to) => (await to.describeGroups?.([group]))?.groups[0]?.members.length),
    async topicSetting(topic, name) {
      const asked = {
        resources: [{ type: topicResource, name: topic, configNames: [name] }],
        includeSynonyms: false,
      }
      const { resources } = await admin.call(
        (to) => to.describeConfigs?.(asked) ?? Promise.resolve({ resources: [] }),
      )
      return resources[0]?.configEntries[0]?.configValue
    },
    identifyTopic: (topic) => logs.call((to) => to.identifyTopic(topic)),
    async committedOffsets({ group, topic }) {
      const found = await admin.call((to) => to.fetchOffsets({ groupId: group, topics: [topic] }))
      const partitions = found.find(({ topic: name }) => name === topic)?.partitions ?? []
      return new Map(
        partitions
          .filter(({ offset }) => offset !== '-1')
          .map(({ partition, offset, metadata }) => [
            partition,
            { offset: BigInt(offset), metadata: metadata ?? '' },
          ]),
      )
    },
    offsetBounds,
    refusalOf,
    async ping() {
      return (await admin.call((to) => to.describeCluster())).brokers.length
    },
    async close() {
      await withTimeoutOr(Promise.all([admin.close(), logs.close()]), { clock, limitMs }, undefined)
      // Connections that are still unresponsive would keep the process alive until their requests time out.
      clients.destroy()
    },
  }
}

/** Config resource type for topics in the Kafka protocol. */
const topicResource = 2

const missingTopicErrors: ReadonlySet<string> = new Set([
  'UNKNOWN_TOPIC_OR_PARTITION',
  'INVALID_TOPIC_EXCEPTION',
])

function producerOf(producer: KafkaJsProducer, options: ResolvedKafkaOptions): KafkaDriverProducer {
  const send = watchAttempts(producer)
  return {
    async write(topic, records, onRepeat) {
      const request = {
        topic,
        messages: records.map(messageOf),
        acks: -1,
        timeout: options.publishTimeoutMs,
        ...(options.compression === undefined ? {} : { compression: options.compression }),
      }
      expectAnswers(records, await send(request, onRepeat))
    },
    close: () => producer.disconnect(),
  }
}

/**
 * Guards against a silent drop, evident in the KafkaJS source: if a partition's leader moves during a retry to a broker
 * that has already responded for other partitions, the client skips that partition and still resolves.
 *
 * @throws WriteFailures for the records of partitions without an answer.
 */
function expectAnswers(
  records: readonly ProducedRecord[],
  answers: readonly { readonly partition: number }[],
): void {
  const answered = new Set(answers.map(({ partition }) => partition))
  if (records.every(({ partition }) => answered.has(partition))) return
  throw new WriteFailures(
    records.map(({ partition }) =>
      answered.has(partition) ? undefined : new Error(`no answer for partition ${String(partition)}`),
    ),
  )
}
