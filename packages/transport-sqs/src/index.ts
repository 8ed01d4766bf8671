export { declareSqsQueues, type DeclareSqsQueuesOptions, type SqsQueue } from './declare-queues.ts'
export type { SqsTransportOptions } from './options.ts'
export { sqsTransport } from './transport.ts'
