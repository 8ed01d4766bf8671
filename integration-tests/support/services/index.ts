/* Nearly every test file loads this module, so it exports nothing that needs a broker client or another large library. */
export { eventually, until, type EventuallyOptions } from './eventually.ts'
export { startPostgresNode, type PostgresNodeOptions } from './postgres/start-postgres-node.ts'
export type { ServiceNode } from './service-node.ts'
export {
  kafka,
  postgres,
  rabbitmq,
  ServiceMissing,
  sqs,
  type KafkaService,
  type PostgresService,
  type RabbitmqService,
  type SqsService,
  type TestDatabase,
  type TestQueues,
  type TestTopics,
  type TestVhost,
} from './services.ts'
export { startKeeper } from './start-keeper.ts'
export { startTcpProxy, type TcpProxy, type TcpProxyTarget } from './tcp-proxy.ts'
