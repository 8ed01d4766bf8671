import type { ProcessorReport } from '@litebus/core/adapter'
import type { ProcessorStopReport } from './run/end-work.ts'
import type { PassSummary } from './held-work.ts'
import type { ProcessorState } from './observe/metrics.ts'

/** Leases messages, dispatches them and persists their outcomes. */
export interface Processor extends AsyncDisposable {
  /** Label of this processor. */
  readonly name: string
  /** Current state. */
  readonly state: ProcessorState
  /** The number of successes, failures and dead letters that it has stored. Each can have caused further work. */
  readonly outcomes?: number
  /**
   * Health check: resolves if the processor is healthy.
   *
   * @throws StoreUnavailableError when leasing, renewing or settling fails, InvalidOperationError after a stop.
   */
  probe(): Promise<void>
  /** Why some messages wait although the processor is healthy, such as a destination that refuses them. */
  degradedBy?(): string | undefined
  /** What it is doing, for operators. */
  report?(): ProcessorReport
  /** Starts the loop; it runs until stopped. */
  readonly start: () => void
  /**
   * Runs one pass without the loop, for tests and manual hosts, and resolves when every row of it is done. The first pass
   * of a processor may run one suspect after its batch. Messages without a handler form a batch of their own.
   *
   * @throws InvalidOperationError while the loop runs, and after a stop.
   */
  processPending(): Promise<PassSummary>
  /** Stops leasing. Resolves when all held messages are done, or earlier if a resume, drain or stop ends the pause. */
  pause(): Promise<void>
  /** Resumes leasing. */
  resume(): void
  /**
   * Processes all due messages, then pauses. Resolves with true if none were left, and with false if `timeoutMs`
   * elapsed or a stop, pause or resume interrupted the drain.
   * @defaultValue 30 000
   */
  drain(timeoutMs?: number): Promise<boolean>
  /** Stops: releases unstarted messages, lets handlers finish within `graceMs`, then aborts them. Idempotent. */
  stop(options?: { readonly graceMs?: number; readonly abortWaitMs?: number }): Promise<ProcessorStopReport>
}
