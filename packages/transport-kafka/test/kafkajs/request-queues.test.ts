import { expect, test } from '@jest/globals'
import { Kafka, logLevel } from 'kafkajs'
import { clusterFactoryOf, correctRequestQueues } from '../../src/kafkajs/request-queues.ts'

interface Connection {
  disconnect(): Promise<unknown>
  readonly requestQueue: { push(request: object): void }
}

type CreateCluster = (options: object) => {
  readonly connectionPoolBuilder: { build(): Promise<{ readonly pool: readonly [Connection] }> }
}

test('a request that KafkaJS accepts while it disconnects fails, and may be retried', async () => {
  const client = new Kafka({ brokers: ['127.0.0.1:1'], logLevel: logLevel.NOTHING })
  correctRequestQueues(client)
  const createCluster = Reflect.get(client, clusterFactoryOf(client) ?? '') as CreateCluster
  const [connection] = (await createCluster({}).connectionPoolBuilder.build()).pool
  const errors: unknown[] = []

  const disconnecting = connection.disconnect()
  const entry = { correlationId: 1, reject: (error: unknown) => errors.push(error) }
  connection.requestQueue.push({ entry, expectResponse: true, sendRequest: () => undefined })
  await disconnecting

  expect(errors).toMatchObject([{ name: 'KafkaJSConnectionError', retriable: true }])
})
