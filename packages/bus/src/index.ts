export { type SendReceipt } from '@litebus/core'
export { type Backlog } from './lifecycle/backlog.ts'
export { publishBatch, sendBatch, type BatchEntry, type SendBatch } from './send/send-batch.ts'
export { createBus } from './bus.ts'
export { type Bus, type BusStopReport, type LiteBus } from './bus-types.ts'
export {
  type BusOptions,
  type BusStorage,
  type GroupOptions,
  type OutgoingMessage,
  type SendMiddleware,
  type WorkerOptions,
} from './bus-options.ts'
export { type Schedule } from './features/timers/schedules.ts'
export { type TransactionOptions } from './transactions.ts'
export { scheduleRecurring, type RecurringOptions } from './compat/schedule-recurring.ts'
export { jobOf } from './compat/job-of.ts'
export { type Job, type JobOutcome, type JobStatus } from './features/jobs/job.ts'
export { reportProgress } from './features/jobs/progress.ts'
