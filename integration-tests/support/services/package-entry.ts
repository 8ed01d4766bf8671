/* `@litebus/integration-tests/services`, for the benchmarks and the examples, including those of earlier releases. */
export { eventually } from './eventually.ts'
export { startKafkaNode } from './kafka/start-kafka-cluster.ts'
export { startMysqlNode } from './mysql/start-mysql-node.ts'
export { startPostgresNode } from './postgres/start-postgres-node.ts'
export { startRabbitNode } from './rabbitmq/start-rabbit-node.ts'
export { createSqsQueue, deleteSqsQueue, sqsSettings, urlOfSqsQueue } from './sqs/sqs-client.ts'
export { startServiceBusProcess, type ServiceBusProcess } from './servicebus/service-bus-process.ts'
