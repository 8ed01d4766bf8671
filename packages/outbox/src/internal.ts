/* What the other LiteBus packages need from this one. It is not meant for applications. */
export { createWiredOutboxProcessor } from './outbox-processor.ts'
