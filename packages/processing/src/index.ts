export {
  type BatchDispatcher,
  type DispatchContext,
  type Dispatcher,
  type DispatchHooks,
  type DispatchOutcome,
  type HookFailurePolicy,
} from './dispatcher.ts'
export { type PassSummary } from './held-work.ts'
export { type ProcessorStopReport } from './run/end-work.ts'
export { createProcessor, type Processor } from './processor.ts'
export { type ProcessorState } from './observe/metrics.ts'
export type { ProcessorOptions, ProcessorTuning } from './processor-options.ts'
export type { DispatchOverride } from './dispatcher.ts'
export type { WriterOptions } from './writers/message-writer.ts'
