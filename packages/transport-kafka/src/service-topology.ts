import { isLiteBusError, OptionsError, TopologyMismatchError } from '@litebus/core'
import {
  brokerUnavailable,
  missingPermission,
  missingResource,
  serviceLayout,
  serviceNames,
  sleep,
  type Finding,
  type ServiceDescription,
  type ServiceTopology,
} from '@litebus/core/adapter'
import type { DescribedPartition, KafkaDriver, NewTopic } from './driver.ts'
import { innerErrorOf, safeText } from './errors.ts'
import type { ResolvedKafkaOptions } from './options.ts'
import { topicFindings } from './topic-findings.ts'

interface ServiceTopologySetup {
  readonly options: ResolvedKafkaOptions
  readonly driver: KafkaDriver
  /** The transport's consumer groups by topic, to which those of the service are added. */
  readonly groups: Map<string, string>
}

/** Partitions of a new topic. The broker's default is one, and adding partitions later reorders keys. */
const partitions = 6

/** The first that the cluster accepts is used, else its default, which in Apache Kafka is one replica. */
const replications = [
  { replicationFactor: 3, configEntries: [{ name: 'min.insync.replicas', value: '2' }] },
  { replicationFactor: 2 },
] satisfies Partial<NewTopic>[]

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

  const findings = new Map<string, readonly Finding[]>()
  const explain =
    (permission: string, topic: string, kind = 'topic') =>
    (error: unknown): never => {
      if (isLiteBusError(error)) throw error
      const code = driver.protocolErrorOf(error) ?? ''
      if (code.endsWith('AUTHORIZATION_FAILED')) throw missingPermission(permission, `the ${kind} ${topic}`)
      if (refusedSettings.test(code))
        throw new TopologyMismatchError(
          `expected Kafka to create the topic ${topic}, found ${code}; create the topics that bus.topology() lists, with settings that the cluster accepts`,
        )
      const isRefused = permission === 'Create' && innerErrorOf(error) !== undefined
      throw brokerUnavailable(
        isRefused ? `Kafka did not create the topic ${topic}` : 'Kafka does not answer',
        safeText(error, options),
        error,
      )
    }
  const describe = (topic: string): Promise<readonly DescribedPartition[] | undefined> =>
    driver.describeTopic(topic).catch(explain('Describe', topic))
  const createReplicated = async (topic: string): Promise<void> => {
    // Clients see only the brokers that are up, but the controller also assigns replicas to one that is restarting.
    for (const replication of replications) {
      try {
        await driver.createTopic(topic, { numPartitions: partitions, ...replication })
        return
      } catch (error) {
        if (!refusedSettings.test(driver.protocolErrorOf(error) ?? '')) throw error
      }
    }
    await driver.createTopic(topic, { numPartitions: partitions })
  }
  const create = async (topic: string): Promise<readonly DescribedPartition[]> => {
    findings.delete(topic)
    await createReplicated(topic).catch(explain('Create', topic))
    for (let attempt = 0; attempt < newTopicPolls.attempts; attempt += 1) {
      const found = await driver
        .describeTopic(topic)
        .catch((error: unknown) =>
          driver.protocolErrorOf(error) === 'LEADER_NOT_AVAILABLE'
            ? undefined
            : explain('Describe', topic)(error),
        )
      if (found?.every(({ leader }) => leader >= 0) === true) return found
      await sleep(options.clock, newTopicPolls.intervalMs)
    }
    throw brokerUnavailable(`the new topic ${topic} is not writable`, 'a partition has no leader')
  }
  const run = async (creates: boolean): Promise<void> => {
    for (const name of topics) {
      const found = (await describe(name)) ?? (creates ? await create(name) : undefined)
      if (found === undefined) throw missingResource({ kind: 'topic', name })
      // Read again only to clear a finding: without the permission, the broker logs each attempt.
      if (findings.get(name)?.length !== 0) findings.set(name, await topicFindings(driver, name, found))
    }
  }

  return {
    ...paths,
    eventSources: subscriptions.map(({ stream }) => stream),
    address: () => options.brokers.toSorted().join(),
    resources: [
      ...topics.map((name) => ({
        kind: 'topic',
        name,
        settings: { partitions, replicationFactor: 3, 'min.insync.replicas': 2 },
      })),
      ...[...own].map(([topic, name]) => ({ kind: 'group', name, settings: { topic } })),
    ],
    apply: () => run(true),
    verify: () => run(false),
    async remove({ kind, name }) {
      const isMissing = async (): Promise<boolean> => kind === 'topic' && (await describe(name)) === undefined
      if (await isMissing()) return
      await driver.remove(kind, name).catch(async (error: unknown) => {
        // The metadata of a broker can still list a topic that has just been deleted.
        if (!(await isMissing())) explain('Delete', name, kind)(error)
      })
    },
    findings: () => [...findings.values()].flat(),
    inspect: async (stream) => ({
      exists: (await describe(serviceNames.stream(stream))) !== undefined,
      keepsEvents: true,
    }),
    countReaders(source) {
      const group = own.get(source) ?? source
      return driver.countMembers(group).catch(explain('Describe', group, 'group'))
    },
  }
}
