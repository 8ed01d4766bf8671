import type { FinalFailure } from '@litebus/core'

/**
 * The state of a job. `waiting` includes the time between attempts. `noResult`: it has completed, but its result has
 * expired or was never stored. `unknown`: it was never committed, or has been deleted.
 */
export type JobStatus<TResult> =
  | { readonly state: 'waiting' | 'running'; readonly progress?: unknown }
  | { readonly state: 'succeeded'; readonly result: TResult }
  | { readonly state: 'failed'; readonly failure: FinalFailure }
  | { readonly state: 'cancelled' | 'noResult' | 'unknown' }

/** The end of a job, or of the wait for it. After `timedOut` and `stopped`, the job continues. */
export type JobOutcome<TResult> =
  | Exclude<JobStatus<TResult>, { readonly state: 'waiting' | 'running' }>
  | { readonly state: 'timedOut' | 'stopped' }

/** Names a job by the idempotency key with which it was sent. */
export interface JobKey {
  /** The `idempotency.key` of its `send`. */
  readonly idempotencyKey: string
  /** Its tenant. @defaultValue none */
  readonly tenantId?: string | undefined
}

/** One job. Its methods join no transaction. */
export interface Job<TResult> {
  /** Reads its state. */
  status(): Promise<JobStatus<TResult>>
  /**
   * Waits until it has ended, `timeoutMs` has passed, or the bus has stopped. Rejects when `signal` aborts.
   *
   * @throws InvalidOperationError inside a transaction.
   */
  wait(options: { readonly timeoutMs: number; readonly signal?: AbortSignal }): Promise<JobOutcome<TResult>>
  /**
   * Ends it for good. If its handler is running, the signal aborts, and the transaction cannot commit. For a workflow with
   * `onCancel: 'throw'`, `cancelled` means that the cancellation is stored, and only `wait` tells its end.
   */
  cancel(): Promise<'cancelled' | 'alreadyEnded' | 'notFound'>
}
