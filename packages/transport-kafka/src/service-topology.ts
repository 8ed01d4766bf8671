import { isLiteBusError, OptionsError, TopologyMismatchError } from '@litebus/core'
import {
  brokerUnavailable,
  sleep,
  type ServiceDescription,
  type ServiceTopology,
} from '@litebus/core/adapter'
import { missingPermission, missingResource, serviceLayout } from '@litebus/core/internal'
import type { KafkaDriver } from './driver.ts'
import { safeText } from './errors.ts'
import type { ResolvedKafkaOptions } from './options.ts'

interface ServiceTopologySetup {
  readonly options: ResolvedKafkaOptions
  readonly driver: Pick<KafkaDriver, 'createTopic' | 'describeTopic' | 'protocolErrorOf'>
  /** The transport's consumer groups by topic, to which those of the service are added. */
  readonly groups: Map<string, string>
}

/** Partitions of a new topic. The broker's default is one, and adding partitions later reorders keys. */
const partitions = 6

/** Brokers learn of a new topic after the controller has confirmed it. */
const newTopicPolls = { attempts: 100, intervalMs: 100 }

const refusedSettings =
  /^(?:POLICY_VIOLATION|INVALID_(?:PARTITIONS|REPLICATION_FACTOR|CONFIG|TOPIC_EXCEPTION))$/u

/** A topic per stream and per receiver of commands, and a consumer group per service and topic. */
export function kafkaServiceTopology(
  description: ServiceDescription,
  { options, driver, groups }: ServiceTopologySetup,
): ServiceTopology {
  const { streams, subscriptions, commandQueues, paths } = serviceLayout(description)
  const topics = [...streams, ...commandQueues]
  const own = new Map(subscriptions.map(({ stream, name }) => [stream, name]))
  if (paths.commandSource !== undefined) own.set(paths.commandSource, paths.commandSource)
  for (const [topic, group] of own) {
    const taken = groups.get(topic) ?? group
    if (taken !== group)
      throw new OptionsError('kafkaTransport', [
        `expected one consumer group for ${topic}, found ${taken} and ${group}; give each service its own transport`,
      ])
    groups.set(topic, group)
  }

  const explain =
    (permission: string, topic: string) =>
    (error: unknown): never => {
      if (isLiteBusError(error)) throw error
      const code = driver.protocolErrorOf(error) ?? ''
      if (code.endsWith('AUTHORIZATION_FAILED')) throw missingPermission(permission, `the topic ${topic}`)
      if (refusedSettings.test(code))
        throw new TopologyMismatchError(
          `expected Kafka to create the topic ${topic}, found ${code}; create the topics that bus.topology() lists, with settings that the cluster accepts`,
        )
      throw brokerUnavailable('Kafka does not answer', safeText(error, options), error)
    }
  const exists = async (topic: string): Promise<boolean> =>
    (await driver.describeTopic(topic).catch(explain('Describe', topic))) !== undefined
  const create = async (topic: string): Promise<void> => {
    await driver.createTopic(topic, partitions).catch(explain('Create', topic))
    for (let attempt = 0; attempt < newTopicPolls.attempts; attempt += 1) {
      const found = await driver
        .describeTopic(topic)
        .catch((error: unknown) =>
          driver.protocolErrorOf(error) === 'LEADER_NOT_AVAILABLE'
            ? undefined
            : explain('Describe', topic)(error),
        )
      if (found?.every(({ leader }) => leader >= 0) === true) return
      await sleep(options.clock, newTopicPolls.intervalMs)
    }
    throw brokerUnavailable(`the new topic ${topic} is not writable`, 'a partition has no leader')
  }

  return {
    ...paths,
    eventSources: subscriptions.map(({ stream }) => stream),
    resources: [
      ...topics.map((name) => ({ kind: 'topic', name, settings: { partitions } })),
      ...[...own].map(([topic, name]) => ({ kind: 'group', name, settings: { topic } })),
    ],
    async apply() {
      for (const topic of topics) if (!(await exists(topic))) await create(topic)
    },
    async verify() {
      for (const name of topics) if (!(await exists(name))) throw missingResource({ kind: 'topic', name })
    },
  }
}
