import type { Scope, TransportFixture, TransportProfile } from '@litebus/conformance'
import { amqpProfile, openAmqpFixture } from '../../../packages/transport-amqp/test/support/amqp-fixture.ts'
import {
  kafkaProfile,
  openKafkaFixture,
} from '../../../packages/transport-kafka/test/support/kafka-fixture.ts'
import {
  postgresProfile,
  preparePostgresFixtures,
  withPlainSources,
} from '../../../packages/transport-postgres/test/support/postgres-fixture.ts'
import { openSqsFixture, sqsProfile } from '../../../packages/transport-sqs/test/support/sqs-fixture.ts'
import { memoryProfile, openMemoryFixture } from '../../../packages/transport-memory/test/memory-fixture.ts'
import {
  openServiceBusFixture,
  serverOptions,
  serviceBusProfile,
} from '../../../packages/transport-azure-service-bus/test/support/service-bus-fixture.ts'
import { groupMembership } from '../services/kafka/group-membership.ts'
import { startServiceBus } from '../services/servicebus/start-service-bus.ts'
import type { BrokerAddress } from './broker-address.ts'
import type { Provided, ServiceName } from '../services/describe-with-services.ts'

/** A broker that is ready for the tests of a file. */
export interface PreparedBroker {
  /**
   * Opens a place for one test, which ends with its scope. `holdMs` replaces the short visibility timeout of SQS, session of
   * Kafka or lock of Service Bus.
   */
  readonly open: (scope: Scope, holdMs?: number) => Promise<TransportFixture>
  /** Where other processes find it, if they can. */
  readonly address?: BrokerAddress
  /**
   * The broker's view of the consumers of a source, where it can be queried. It stays the same until a consumer joins,
   * leaves or rejoins.
   */
  readonly membership?: (source: string) => Promise<unknown>
}

/** A transport that every matrix runs with. A new one joins all of them by an entry below; `docs/contributing/packages.md` lists what it needs before. */
export interface TestedTransport {
  /** As it appears in the names of tests. */
  readonly name: string
  /** Folder of its package. */
  readonly package: string
  /** What it needs to run. */
  readonly services: readonly ServiceName[]
  /** What it declares. */
  readonly profile: TransportProfile
  /** Whether other processes can reach it. */
  readonly remote: boolean
  /** Prepares a broker for all tests of a file, with the services that it named. */
  readonly prepare: (scope: Scope, services: Provided<ServiceName>) => Promise<PreparedBroker>
}

/** Queues of SQS, of one kind. */
function sqsQueues(kind: 'standard' | 'fifo'): TestedTransport {
  return {
    name: kind === 'fifo' ? 'SQS, FIFO queues' : 'SQS, standard queues',
    package: 'transport-sqs',
    services: ['sqs'],
    profile: sqsProfile(kind),
    remote: true,
    async prepare(scope, { sqs }) {
      const queues = scope.use(await sqs.createQueues())
      return {
        open: (test, holdMs) =>
          openSqsFixture(test, queues, kind, holdMs === undefined ? {} : { visibilityTimeoutMs: holdMs }),
        address: { system: 'aws_sqs', url: queues.url },
      }
    },
  }
}

/** All of them. */
export const testedTransports: readonly TestedTransport[] = [
  {
    name: 'memory',
    package: 'transport-memory',
    services: [],
    profile: memoryProfile(),
    remote: false,
    prepare: () => Promise.resolve({ open: (scope) => Promise.resolve(openMemoryFixture(scope)) }),
  },
  {
    name: 'RabbitMQ, quorum queues',
    package: 'transport-amqp',
    services: ['rabbitmq'],
    profile: amqpProfile('quorum'),
    remote: true,
    async prepare(scope, { rabbitmq }) {
      const vhost = scope.use(await rabbitmq.createVhost())
      return {
        open: (test) => openAmqpFixture(test, vhost.url, 'quorum'),
        address: { system: 'rabbitmq', url: vhost.url },
      }
    },
  },
  {
    name: 'Kafka',
    package: 'transport-kafka',
    services: ['kafka'],
    profile: kafkaProfile(),
    remote: true,
    async prepare(scope, { kafka }) {
      const topics = scope.use(await kafka.createTopics())
      return {
        open: (test, sessionTimeoutMs) => openKafkaFixture(test, topics, { partitions: 2, sessionTimeoutMs }),
        address: { system: 'kafka', url: topics.url },
        membership: (source) => groupMembership(topics.url, `${source}-group`),
      }
    },
  },
  sqsQueues('standard'),
  sqsQueues('fifo'),
  {
    name: 'Azure Service Bus',
    package: 'transport-azure-service-bus',
    services: [],
    profile: serviceBusProfile('queue'),
    remote: true,
    async prepare(scope) {
      const server = scope.use(await startServiceBus(serverOptions))
      return {
        open: (test, shortLockMs) => openServiceBusFixture(test, 'queue', { server, shortLockMs }),
        address: { system: 'servicebus', url: server.connectionString() },
      }
    },
  },
  {
    name: 'PostgreSQL queues',
    package: 'transport-postgres',
    services: ['postgres'],
    profile: postgresProfile(),
    remote: true,
    async prepare(scope, { postgres }) {
      const { url } = scope.use(await postgres.createDatabase())
      const open = await preparePostgresFixtures(scope, url)
      return { open: (test) => open(test).then(withPlainSources), address: { system: 'postgresql', url } }
    },
  },
]
