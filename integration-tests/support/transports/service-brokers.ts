import { randomBytes } from 'node:crypto'
import type { Logger, Transport } from '@litebus/core'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import { connect } from 'amqplib'
import pg from 'pg'
import { describeWithServices, type Provided, type ServiceName } from '../services/describe-with-services.ts'
import { brokersOf, withKafkaAdmin } from '../services/kafka/kafka-client.ts'
import { startServiceBus } from '../services/servicebus/start-service-bus.ts'
import { startSqsProxy } from '../services/sqs/sqs-proxy.ts'
import { removeAll } from '../services/kafka/kafka-topics.ts'
import { askSns } from '../services/sqs/sns-rules.ts'
import { startFauxqs } from '../services/sqs/start-fauxqs.ts'
import { connectTo, type ServiceBrokerAddress } from './service-transport.ts'
import { spread } from '../spread.ts'

/** A broker without any topology. */
export interface ServiceBroker extends AsyncDisposable {
  /** Begin the names of services and streams with it. */
  readonly prefix: string
  /** Undefined if other processes cannot reach it. */
  readonly address?: ServiceBrokerAddress
  connect(logger: Logger): Promise<Transport>
  /** Deletes the topic or exchange of a stream. In memory, only its bindings. */
  deleteStream(stream: string): Promise<unknown>
}

type Open = (services: Provided<ServiceName>, prefix: string) => Promise<Omit<ServiceBroker, 'prefix'>>

const remote = (
  address: ServiceBrokerAddress,
  deleteStream: ServiceBroker['deleteStream'],
  ...owned: readonly AsyncDisposable[]
): Omit<ServiceBroker, 'prefix'> => ({
  address,
  deleteStream,
  connect: (logger) => connectTo(address, logger),
  async [Symbol.asyncDispose]() {
    for (const resource of owned) await resource[Symbol.asyncDispose]()
  },
})

const brokers: readonly (readonly [name: string, needs: readonly ServiceName[], open: Open])[] = [
  [
    'memory',
    [],
    () => {
      const broker = memoryBroker()
      return Promise.resolve({
        connect: (logger) => Promise.resolve(memoryTransport({ broker, logger })),
        deleteStream(stream) {
          broker.declareExchange({ name: `${stream}.events`, bindings: [], dropUnrouted: true })
          return Promise.resolve()
        },
        [Symbol.asyncDispose]() {
          broker[Symbol.dispose]()
          return Promise.resolve()
        },
      })
    },
  ],
  [
    'RabbitMQ',
    ['rabbitmq'],
    async ({ rabbitmq }) => {
      const vhost = await rabbitmq.createVhost()
      const deleteStream = async (stream: string): Promise<void> => {
        const connection = await connect(vhost.url)
        await (await connection.createChannel()).deleteExchange(`${stream}.events`)
        await connection.close()
      }
      return remote({ system: 'rabbitmq', url: vhost.url }, deleteStream, vhost)
    },
  ],
  [
    'Kafka',
    ['kafka'],
    ({ kafka: { url } }, prefix) =>
      Promise.resolve(
        remote(
          { system: 'kafka', url: brokersOf(url).join() },
          (stream) => withKafkaAdmin(url, (admin) => admin.deleteTopics({ topics: [`${stream}.events`] })),
          { [Symbol.asyncDispose]: () => removeAll(url, prefix) },
        ),
      ),
  ],
  [
    'SNS with SQS',
    [],
    async () => {
      const server = await startFauxqs()
      const proxy = await startSqsProxy(server.url)
      const deleteStream = (stream: string): Promise<unknown> => {
        const TopicArn = `arn:aws:sns:us-east-1:000000000000:${stream}_events.fifo`
        return askSns(server.url, new URLSearchParams({ Action: 'DeleteTopic', TopicArn }))
      }
      return remote(
        { system: 'aws_sqs', url: proxy.hosts.sqs, snsUrl: proxy.hosts.sns },
        deleteStream,
        proxy,
        server,
      )
    },
  ],
  [
    'Service Bus',
    [],
    async () => {
      const server = await startServiceBus()
      const deleteStream = (stream: string): Promise<void> => {
        server.remove(`${stream}.events`)
        return Promise.resolve()
      }
      return remote({ system: 'servicebus', url: server.connectionString() }, deleteStream, server)
    },
  ],
  [
    'PostgreSQL queues',
    ['postgres'],
    async ({ postgres }) => {
      const database = await postgres.createDatabase()
      const deleteStream = async (stream: string): Promise<void> => {
        const pool = new pg.Pool({ connectionString: database.url })
        await pool.query('delete from "litebus-transport".transport_subscription where contract_name = $1', [
          `${stream}.events`,
        ])
        await pool.end()
      }
      return remote({ system: 'postgresql', url: database.url }, deleteStream, database)
    },
  ],
]

/** Describes the same tests for each transport, or `only` for some. A case runs in memory and on one broker. */
export async function describeServiceBrokers<Name extends ServiceName>(
  title: string,
  needs: readonly Name[],
  define: (open: () => Promise<ServiceBroker>, services: Provided<Name>) => void,
  only?: readonly string[],
): Promise<void> {
  spread(brokers.map(([name]) => name).filter((name) => name !== 'memory'))
  for (const [name, own, open] of brokers.filter(([one]) => only?.includes(one) ?? true))
    await describeWithServices<ServiceName>(`${title} on ${name}`, [...needs, ...own], (services) => {
      define(async () => {
        const prefix = `t${randomBytes(3).toString('hex')}-`
        return { ...(await open(services, prefix)), prefix }
      }, services)
    })
}
