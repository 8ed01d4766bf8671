import type { Transport } from '@litebus/core'
import { brokersOf } from '@litebus/integration-tests/services/kafka/kafka-client'
import { kafka, postgres, rabbitmq } from '@litebus/integration-tests/services/services'
import { amqpTransport } from '@litebus/transport-amqp'
import { kafkaTransport } from '@litebus/transport-kafka'
import { postgresTransport } from '@litebus/transport-postgres'

/** Each opens an empty space on its broker, and returns a factory of transports. */
export const brokers: Readonly<
  Record<'RabbitMQ' | 'Kafka' | 'PostgreSQL', (scope: AsyncDisposableStack) => Promise<() => Transport>>
> = {
  async RabbitMQ(scope) {
    const { url } = scope.use(await (await rabbitmq()).createVhost())
    return () => amqpTransport({ url })
  },
  async Kafka(scope) {
    const { url } = scope.use(await (await kafka()).createTopics())
    return () => kafkaTransport({ brokers: brokersOf(url) })
  },
  async PostgreSQL(scope) {
    const { url } = scope.use(await (await postgres()).createDatabase())
    return () => postgresTransport({ connection: url })
  },
}
