export { type SendReceipt } from '@litebus/core'
export { type Backlog } from './backlog.ts'
export { publishBatch, sendBatch, type BatchEntry, type SendBatch } from './batches/send-batch.ts'
export { createBus, type Bus, type BusStopReport, type LiteBus } from './bus.ts'
export {
  type BusOptions,
  type BusStorage,
  type GroupOptions,
  type OutgoingMessage,
  type SendMiddleware,
  type WorkerOptions,
} from './bus-options.ts'
export { type Schedule } from './scheduling/schedules.ts'
export { type TransactionOptions } from './transactions.ts'
export { scheduleRecurring, type RecurringOptions } from './scheduling/schedule-recurring.ts'
export { jobOf } from './jobs/job-of.ts'
export { type Job, type JobOutcome, type JobStatus } from './jobs/job.ts'
export { reportProgress } from './jobs/progress.ts'
