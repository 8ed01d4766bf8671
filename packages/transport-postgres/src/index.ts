export type { QueueDeletion } from './deletions.ts'
export { postgresTransportDefaults, type PostgresTransportOptions } from './options.ts'
export { type PostgresQueue, type PostgresQueues } from './queues.ts'
export { postgresTransport, type PostgresTransport } from './transport.ts'
