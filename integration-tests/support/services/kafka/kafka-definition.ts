import { startContainer } from '../container-engine.ts'
import { freePort } from '../free-port.ts'
import type { ServiceDefinition } from '../service-definition.ts'
import { probeKafka, waitForCoordinators } from './kafka-client.ts'
import { findJavaPrograms } from '../maven-jars.ts'
import { kafkaTopics } from './kafka-topics.ts'
import { startKafkaNode } from './start-kafka-cluster.ts'

const noEnd = (): Promise<void> => Promise.resolve()

export const kafkaDefinition: ServiceDefinition = {
  id: 'kafka',
  title: 'Kafka',
  variable: 'KAFKA_URL',
  localUrl: 'kafka://127.0.0.1:9092',
  howToGet: 'set KAFKA_URL, start Docker, or install Java 25 and Maven 3.10',
  probe: probeKafka,
  attach: (url) => Promise.resolve(kafkaTopics({ url, end: noEnd })),
  async startContainer() {
    // The broker advertises its address to clients, so it must know its port before it starts.
    const port = await freePort()
    const container = await startContainer({
      image: 'apache/kafka:4.1.1',
      port: { container: 9092, host: port },
      environment: {
        KAFKA_NODE_ID: '1',
        KAFKA_PROCESS_ROLES: 'broker,controller',
        KAFKA_LISTENERS: 'PLAINTEXT://:9092,CONTROLLER://:9093,INTERNAL://:9094',
        KAFKA_ADVERTISED_LISTENERS: `PLAINTEXT://127.0.0.1:${String(port)},INTERNAL://localhost:9094`,
        // The host's port is unreachable inside the container, and transactions need the broker to reach itself.
        KAFKA_INTER_BROKER_LISTENER_NAME: 'INTERNAL',
        KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
        KAFKA_CONTROLLER_QUORUM_VOTERS: '1@localhost:9093',
        KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,INTERNAL:PLAINTEXT',
        KAFKA_AUTO_CREATE_TOPICS_ENABLE: 'false',
        KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: '1',
        KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: '1',
        KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: '1',
        KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: '0',
        KAFKA_GROUP_MIN_SESSION_TIMEOUT_MS: '500',
      },
      readyLog: /Kafka Server started/,
      readyTimes: 1,
      // As in the Testcontainers module for Kafka.
      startupTimeoutMs: 180_000,
    })
    const url = `kafka://127.0.0.1:${String(port)}`
    await waitForCoordinators(url)
    return kafkaTopics({
      url,
      end: async () => {
        await container.stop()
      },
    })
  },
  async startOwn() {
    if (findJavaPrograms() === undefined) return undefined
    const node = await startKafkaNode()
    await waitForCoordinators(node.url)
    return kafkaTopics({
      url: node.url,
      async end() {
        await node[Symbol.asyncDispose]()
      },
    })
  },
}
