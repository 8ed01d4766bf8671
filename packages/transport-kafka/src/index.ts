export {
  type ConfluentAdmin,
  type ConfluentConsumer,
  type ConfluentKafka,
  type ConfluentProducer,
  type ConfluentTopicPartition,
} from './confluent/client-shape.ts'
export { confluentClient, type ConfluentClient } from './confluent/confluent-client.ts'
export type {
  KafkaJsAdmin,
  KafkaJsClient,
  KafkaJsConsumer,
  KafkaJsMessage,
  KafkaJsProducer,
} from './kafkajs/client-shape.ts'
export type { KafkaTransportOptions } from './options.ts'
export { kafkaTransport } from './transport.ts'
