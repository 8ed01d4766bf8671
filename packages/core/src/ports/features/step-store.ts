import type { Lease, SettleResult } from '../queue/lease.ts'
import type { CurrentStep, StepRecord } from './step-record.ts'
import type { WorkflowStore } from './workflow-store.ts'

/**
 * The steps of messages. They follow a message that is forwarded, and are deleted with its payload. A cancellation of the message
 * cancels its unfinished children. So does a correction, which also deletes the steps, unless the message is a workflow.
 */
export interface StepStore<TTransaction = unknown> {
  /** The steps of a row, by position. */
  read(id: string): Promise<readonly StepRecord[]>
  /**
   * Adds or replaces a step. One that has ended is final, unless it has children and `hasFailures`. The first write of a wait, and the end
   * of a workflow's step, reset the attempts of the message.
   */
  save(lease: Lease, step: StepRecord, transaction?: TTransaction): Promise<SettleResult>
  /**
   * Runs work and saves the step that it returns, in one transaction. That uses the connections of `group`. `sendsChildren` tells
   * that the workflow is going to wait for the messages of this transaction.
   */
  saveInTransaction(
    lease: Lease,
    work: (transaction: TTransaction) => Promise<StepRecord>,
    options: { readonly group: string; readonly signal: AbortSignal; readonly sendsChildren?: boolean },
  ): Promise<SettleResult>
  /** Whether the transaction of a failed step is gone, as with its connection. A refused statement does not count. Never rejects. */
  isLost(transaction: TTransaction): Promise<boolean>
  /** Records the current step for operators, unless the lease is lost or the message is locked. The end of that step clears it. */
  setCurrent(lease: Lease, step: CurrentStep | undefined): Promise<void>
  /** Signals, child jobs and the rules of workflows. */
  readonly workflows: WorkflowStore<TTransaction>
  /** Makes the messages of released leases due now. Returns the ids of those that are not released yet, or locked. */
  wake(leases: readonly Lease[]): Promise<readonly string[]>
}
