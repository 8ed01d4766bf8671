import { createRequire } from 'node:module'
import { describe, expect, test } from '@jest/globals'
import { kafkaTransport } from '@litebus/transport-kafka'
import { subscriber, topologyOf } from '../../../integration-tests/support/transports/service-topology.ts'
import type { KafkaJsClient } from '../src/kafkajs/client-shape.ts'

const createTopicsResponse = createRequire(import.meta.url)(
  'kafkajs/src/protocol/requests/createTopics/v3/response',
) as {
  parse(response: object): Promise<unknown>
}

/** A cluster without topics, whose response to a creation is parsed by KafkaJS. */
function answering(errorCode: number) {
  const admin = {
    connect: () => Promise.resolve(),
    disconnect: () => Promise.resolve(),
    fetchTopicMetadata: () => Promise.resolve({ topics: [] }),
    createTopics: () => createTopicsResponse.parse({ topicErrors: [{ topic: 'orders.events', errorCode }] }),
  }
  const client = { admin: () => admin, producer: () => ({}), consumer: () => ({}) }
  return kafkaTransport({ client: client as unknown as KafkaJsClient })
}

describe('the topology of a service on Kafka', () => {
  test.each([
    [29, 'TOPOLOGY_MISMATCH', /permission Create.*orders.events.*bus.topology.*'verify'.*'assume'/u],
    [44, 'TOPOLOGY_MISMATCH', /POLICY_VIOLATION.*bus.topology/u],
    [7, 'TRANSPORT_UNAVAILABLE', /Kafka does not answer/u],
  ])('reports the error code %i as %s', async (errorCode, code, message) => {
    await using transport = answering(errorCode)
    await expect(topologyOf(transport, subscriber).apply()).rejects.toMatchObject({
      code,
      message: expect.stringMatching(message),
    })
  })

  test('refuses two subscribers of a stream on one transport', async () => {
    await using transport = answering(0)
    topologyOf(transport, subscriber)
    expect(() => topologyOf(transport, { ...subscriber, service: 'mail' })).toThrow('its own transport')
  })
})
