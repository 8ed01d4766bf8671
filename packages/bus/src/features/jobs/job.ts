import type { FinalFailure } from '@litebus/core'

/**
 * The state of a job. `waiting` includes the time between attempts. `noResult` means that the job has
 * completed, but its result has expired or was never stored. `unknown` means that the job was never
 * committed, or has been deleted.
 */
export type JobStatus<TResult> =
  | { readonly state: 'waiting' | 'running'; readonly progress?: unknown }
  | { readonly state: 'succeeded'; readonly result: TResult }
  | { readonly state: 'failed'; readonly failure: FinalFailure }
  | { readonly state: 'cancelled' | 'noResult' | 'unknown' }

/**
 * The result of waiting for a job. With `timedOut` and `stopped`, only the wait has ended, and the job
 * continues.
 */
export type JobOutcome<TResult> =
  | Exclude<JobStatus<TResult>, { readonly state: 'waiting' | 'running' }>
  | { readonly state: 'timedOut' | 'stopped' }

/** Names a job by the idempotency key with which it was sent. */
export interface JobKey {
  /** The `idempotency.key` with which the job was sent. */
  readonly idempotencyKey: string
  /** The tenant of the job, or `''` for none. If it is omitted, and only a tenant has the key, calls throw. @defaultValue none */
  readonly tenantId?: string | undefined
}

/** A handle for one job. Its methods never run in a surrounding transaction. */
export interface Job<TResult> {
  /** Reads the current state of the job. */
  status(): Promise<JobStatus<TResult>>
  /**
   * Waits until the job has ended, `timeoutMs` has passed, or the bus has stopped. Rejects when `signal`
   * aborts.
   *
   * @throws InvalidOperationError inside a transaction.
   */
  wait(options: { readonly timeoutMs: number; readonly signal?: AbortSignal }): Promise<JobOutcome<TResult>>
  /**
   * Cancels the job for good. If its handler is running, the handler's signal aborts, and its transaction
   * cannot commit. A workflow with `onCancel: 'throw'` first runs its cleanup: `cancelled` then only means
   * that the cancellation is stored, and `wait` tells how the job has ended.
   *
   * @throws InvalidOperationError if a workflow without `onCancel` has begun the job. Nothing is changed then.
   */
  cancel(): Promise<'cancelled' | 'alreadyEnded' | 'notFound'>
}
