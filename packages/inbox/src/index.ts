export { defineBatchHandler, defineHandler, defineTransactionalHandler } from '@litebus/core'
export { createInbox, type InboxOptions } from './inbox.ts'
export { createInboxProcessor, type InboxProcessorOptions } from './inbox-processor.ts'
export { type ShortRun } from './short-run.ts'
