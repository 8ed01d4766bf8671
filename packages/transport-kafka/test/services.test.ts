import { createRequire } from 'node:module'
import { describe, expect, test } from '@jest/globals'
import { confluentClient, kafkaTransport } from '@litebus/transport-kafka'
import { subscriber, topologyOf } from '../../../integration-tests/support/transports/service-topology.ts'
import type { KafkaJsClient } from '../src/kafkajs/client-shape.ts'
import { fakeConfluent } from './support/fake-confluent.ts'

const createTopicsResponse = createRequire(import.meta.url)(
  'kafkajs/src/protocol/requests/createTopics/v3/response',
) as {
  parse(response: object): Promise<unknown>
}

/** A cluster without topics, whose response to a creation is parsed by KafkaJS. */
function answering(errorCode: number, more: object = {}) {
  const admin = {
    connect: () => Promise.resolve(),
    disconnect: () => Promise.resolve(),
    fetchTopicMetadata: () => Promise.resolve({ topics: [] }),
    createTopics: () => createTopicsResponse.parse({ topicErrors: [{ topic: 'orders.events', errorCode }] }),
    ...more,
  }
  const client = { admin: () => admin, producer: () => ({}), consumer: () => ({}) }
  return kafkaTransport({ client: client as unknown as KafkaJsClient })
}

describe('the topology of a service on Kafka', () => {
  test.each([
    [29, 'TOPOLOGY_MISMATCH', /permission Create.*orders.events.*bus.topology.*'verify'.*'assume'/u],
    [44, 'TOPOLOGY_MISMATCH', /POLICY_VIOLATION.*bus.topology/u],
    [7, 'TRANSPORT_UNAVAILABLE', /did not create the topic orders.events: The request timed out/u],
  ])('reports the error code %i as %s', async (errorCode, code, message) => {
    await using transport = answering(errorCode)
    await expect(topologyOf(transport, subscriber).apply()).rejects.toMatchObject({
      code,
      message: expect.stringMatching(message),
    })
  })

  test("shows the broker's reason for refusing a topic to Confluent's client", async () => {
    const { kafka } = fakeConfluent()
    const refusal = Object.assign(new Error('The quota of event hubs is used up'), { code: 42 })
    const admin: typeof kafka.admin = (config) => ({
      ...kafka.admin(config),
      createTopics: () => Promise.reject(new AggregateError([refusal], 'Topic creation errors')),
    })
    await using transport = kafkaTransport({ client: confluentClient({ ...kafka, admin }) })
    await expect(topologyOf(transport, subscriber).apply()).rejects.toThrow(
      'Kafka did not create the topic orders.events: The quota of event hubs is used up',
    )
  })

  test('asks for three replicas even while a broker is down, and for fewer if the cluster refuses', async () => {
    const asked: unknown[] = []
    await using transport = answering(0, {
      describeCluster: () => Promise.resolve({ brokers: [1, 2] }),
      createTopics({ topics }: { topics: { replicationFactor?: number }[] }) {
        asked.push(topics[0]?.replicationFactor)
        return createTopicsResponse.parse({ topicErrors: [{ topic: 'orders.events', errorCode: 38 }] })
      },
    })
    await expect(topologyOf(transport, subscriber).apply()).rejects.toThrow('INVALID_REPLICATION_FACTOR')
    expect(asked).toEqual([3, 2, undefined])
  })

  test('reports the unsafe settings of an existing topic, which is writable with its only replica', async () => {
    const settings = {
      'cleanup.policy': 'compact',
      'unclean.leader.election.enable': 'true',
      'min.insync.replicas': '2',
    }
    const partitions = [{ partitionId: 0, leader: 1, isr: [1], replicas: [1] }]
    await using transport = answering(0, {
      describeCluster: () => Promise.resolve({ brokers: [1, 2, 3] }),
      fetchTopicMetadata: () => Promise.resolve({ topics: [{ name: 'orders.events', partitions }] }),
      describeConfigs: ({ resources }: { resources: [{ configNames: [keyof typeof settings] }] }) =>
        Promise.resolve({
          resources: [{ configEntries: [{ configValue: settings[resources[0].configNames[0]] }] }],
        }),
    })
    const topology = topologyOf(transport, subscriber)
    await topology.verify()
    expect(JSON.stringify(topology.findings?.())).toMatch(/one replica.*compacted.*unclean/u)
    await transport.probe('orders.events')
    settings['cleanup.policy'] = 'delete'
    await topology.verify()
    expect(topology.findings?.()).toHaveLength(2)
    partitions[0]?.replicas.push(2)
    await topology.verify()
    expect(JSON.stringify(topology.findings?.())).toContain('needs all of its 2 replicas')
    partitions[0]?.replicas.push(3)
    await topology.verify()
    expect(topology.findings?.()).toHaveLength(1)
  })

  test('refuses two subscribers of a stream on one transport', async () => {
    await using transport = answering(0)
    topologyOf(transport, subscriber)
    expect(() => topologyOf(transport, { ...subscriber, service: 'mail' })).toThrow('its own transport')
  })
})
