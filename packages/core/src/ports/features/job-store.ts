import type { MessageState } from '../../api/messages/message-state.ts'
import type { FailureRecord, Lease } from '../queue/lease.ts'
import type { JobKeyStore } from './job-key-store.ts'

/** What an inbox knows about the course of one row. */
export interface JobRecord {
  /** Id of the row. */
  readonly id: string
  /** Its contract. */
  readonly contractName: string
  /** Its tenant. */
  readonly tenantId?: string | undefined
  /** Whether it may have entries in the `OutputStore`. @defaultValue false */
  readonly hasOutput?: boolean | undefined
  /** `cancelled`: ended by {@link JobStore.cancel}. Other queries see such a row as succeeded. */
  readonly state: MessageState | 'cancelled'
  /** The latest progress. It is deleted when the row ends. */
  readonly progress?: string | undefined
  /** The `result` of the lease that completed it. Retention deletes it with the payload. */
  readonly result?: string | undefined
  /** The `resultVersion` of that lease, or else the version of the message. Without it, the result is not upcast. */
  readonly resultVersion?: number | undefined
  /** The last failure of a dead letter. */
  readonly failure?: FailureRecord | undefined
  /** The first of the rows that replaced it in `forward`. */
  readonly movedTo?: string | undefined
  /** Whether it has succeeded, and `movedTo` is the copy of a rerun. */
  readonly wasRerun?: boolean | undefined
  /** For an unfinished job that a workflow has begun: its recorded `onCancel`, or else its parent's, or `unchosen`. */
  readonly onCancel?: 'throw' | 'stop' | 'unchosen' | undefined
  /** Whether it is unfinished, and its cancellation is stored. @defaultValue false */
  readonly isCleaningUp?: boolean | undefined
  /** Whether it is a stopping child, whose handler must not start; see `WorkflowLifetime`. @defaultValue false */
  readonly isStopping?: boolean | undefined
}

/** The state of a job in a list. `cancelled` includes a job that an operator has set aside. */
export type JobState = 'waiting' | 'running' | 'succeeded' | 'failed' | 'cancelled'

/** Selects the rows of one contract and tenant, except those that have moved. */
export interface JobSelection {
  /** Their contract. */
  readonly contractName: string
  /** Their tenant, or the empty text for none. */
  readonly tenantId: string
  /** Any of these states. */
  readonly states: readonly JobState[]
  /** Only jobs that have an entry with this `name` in the `JobKeyStore`, and their payload. @defaultValue all */
  readonly keyName?: string | undefined
  /** Only rows with a lower sequence. */
  readonly before?: number | undefined
  /** The most rows. */
  readonly limit: number
}

/**
 * Results, progress and cancellation. The inbox also stores `Completion.result` with each kind of completion,
 * and writes the messages of `failureOf` together with each dead letter.
 */
export interface JobStore {
  /** The business keys of workflows. */
  readonly keys: JobKeyStore
  /** Reads the rows that exist, in one statement. A pending timer counts as `awaiting`. */
  read(ids: readonly string[]): Promise<readonly JobRecord[]>
  /** The id of the earliest row of a contract and tenant that has one of these idempotency keys. */
  findByKey(
    contractName: string,
    tenantId: string | undefined,
    keys: readonly string[],
  ): Promise<string | undefined>
  /**
   * Whether a row of a contract has one of these idempotency keys. With `withTenant`, only rows of any tenant count.
   * Otherwise only rows without a tenant count.
   * A caller that is in a transaction passes it, so that the store need not wait for another connection.
   */
  hasKey(
    contractName: string,
    keys: readonly string[],
    withTenant: boolean,
    transaction?: unknown,
  ): Promise<boolean>
  /** The selected rows, newest first. */
  list(selection: JobSelection): Promise<readonly { readonly id: string; readonly sequence: number }[]>
  /** Replaces the progress of a row, unless the lease is lost. */
  setProgress(lease: Lease, progress: string): Promise<void>
  /**
   * Ends a waiting or leased row, and lets its ordering key continue, or deletes a pending timer. Otherwise returns false. So it
   * does for a job whose `onCancel` is `unchosen`, unless `isChosen` says that its next run will have one. See also `WorkflowLifetime`.
   */
  cancel(id: string, options?: { readonly isChosen?: boolean }): Promise<boolean>
  /**
   * Resolves once no failover can undo what the store shows now. The bus calls it before it answers `cancelled` for a job that
   * was cancelled already, since an earlier call may have made that change without reaching a synchronous standby.
   *
   * @defaultValue the bus answers at once
   */
  awaitStandby?(): Promise<void>
}
