import type { Lease, SettleResult } from './lease.ts'

/** One named step of a message. Its times are by the clock of the bus, in milliseconds since the epoch. */
export interface StepRecord {
  /** Unique within its message. */
  readonly name: string
  /** The store itself writes a `correction`, with the empty name and the number of corrections as its `position`. */
  readonly kind: 'step' | 'sleep' | 'children' | 'correction'
  /** Orders the steps by their last write. */
  readonly position: number
  /** When its successful run or its wait began. */
  readonly startedAt: number
  /** Absent while it waits, or if it has failed. */
  readonly endedAt?: number | undefined
  /** The end of a sleep. */
  readonly dueAt?: number | undefined
  /** The ids of its child jobs. */
  readonly children?: readonly string[] | undefined
  /** Whether a child has ended without a result. A redrive of the message then removes `endedAt`. */
  readonly hasFailures?: boolean | undefined
  /** Its value, which may be encrypted. */
  readonly value?: string | undefined
}

/**
 * The steps of resumable handlers. They follow a message that is forwarded, and are deleted with its payload or when that is
 * corrected. A correction or cancellation of the message also cancels its unfinished children.
 */
export interface StepStore<TTransaction = unknown> {
  /** The steps of a row, by position. */
  read(id: string): Promise<readonly StepRecord[]>
  /** Adds or replaces a step. The first write of a wait for time or children resets the attempts of the message. */
  save(lease: Lease, step: StepRecord, transaction?: TTransaction): Promise<SettleResult>
  /** Runs work and saves the step that it returns, in one transaction. That uses the connections of `group`. */
  saveInTransaction(
    lease: Lease,
    work: (transaction: TTransaction) => Promise<StepRecord>,
    options: { readonly group: string; readonly signal: AbortSignal },
  ): Promise<SettleResult>
  /** Whether the transaction of a failed step is gone, as with its connection. A refused statement does not count. Never rejects. */
  isLost?(transaction: TTransaction): Promise<boolean>
  /** Makes the messages of released leases due now. Returns the ids of those that are not released yet, or locked. */
  wake(leases: readonly Lease[]): Promise<readonly string[]>
}
