import { createBus, type MessageBus } from '@litebus/bus'
import { defineContract, defineHandler, type Transport } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import { confluentClient, kafkaTransport, type KafkaTransportOptions } from '@litebus/transport-kafka'
import type { Admin, Message, Producer } from 'kafkajs'
import type { Provided } from '../services/describe-with-services.ts'
import { brokersOf, createKafkaTopic, kafkaClient } from '../services/kafka/kafka-client.ts'

export const kafkaClients = ['KafkaJS', 'Confluent'] as const
type Client = (typeof kafkaClients)[number]

/** A topic of two partitions that other producers write, and a group of the same name. */
export interface ForeignTopic {
  readonly topic: string
  readonly admin: Admin
  /** The ids of the records whose handler has run. */
  readonly handled: readonly string[]
  /** With a name, the producer is transactional. */
  producer(name?: string): Promise<Producer>
  /** A new instance of the service that reads the topic. */
  bus(client: Client, options?: KafkaTransportOptions): MessageBus
  /** The group's offset of partition 0. */
  committed(): Promise<string | undefined>
}

const paid = defineContract<string>({ name: 'paid', version: 1 })

export function record(id: string, partition = 0): Message {
  const headers = { 'litebus-contract-name': paid.name, 'litebus-contract-version': '1' }
  return { partition, value: JSON.stringify(id), headers }
}

export async function createForeignTopic(
  resources: AsyncDisposableStack,
  { kafka, postgres, confluentPackage: { KafkaJS } }: Provided<'kafka' | 'postgres' | 'confluentPackage'>,
): Promise<ForeignTopic> {
  const { url, prefix } = resources.use(await kafka.createTopics())
  const database = resources.use(await postgres.migratedDatabase())
  const [topic, brokers] = [`${prefix}payments`, brokersOf(url)]
  const connected = async <Made extends Admin | Producer>(made: Made): Promise<Made> => {
    await made.connect()
    return resources.adopt(made, () => made.disconnect())
  }
  const admin = await connected(kafkaClient(url).admin())
  await createKafkaTopic(admin, { topic, numPartitions: 2 })
  const handled: string[] = []
  const transport = (client: Client, options?: KafkaTransportOptions): Transport => {
    const access =
      client === 'KafkaJS'
        ? { brokers }
        : { client: confluentClient(new KafkaJS.Kafka({ kafkaJS: { brokers } })) }
    return kafkaTransport({ ...access, groupId: topic, ...options })
  }
  return {
    topic,
    admin,
    handled,
    producer: (name) =>
      connected(
        kafkaClient(url).producer({
          retry: { retries: 12 },
          ...(name !== undefined && { transactionalId: topic + name }),
        }),
      ),
    bus: (client, options) =>
      resources.use(
        createBus({
          storage: postgresStorage({ connection: database.url }),
          transport: transport(client, options),
          source: topic,
          ingress: { trustTenant: true },
          handlers: [defineHandler({ contract: paid, handle: (id) => void handled.push(id) })],
        }),
      ),
    async committed() {
      const [found] = await admin.fetchOffsets({ groupId: topic, topics: [topic] })
      return found?.partitions.find(({ partition }) => partition === 0)?.offset
    },
  }
}
