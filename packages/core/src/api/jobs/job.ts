import type { FinalFailure } from './failure-of.ts'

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

/** Names a job by its id, on behalf of a tenant. The job of any other tenant is `unknown` or `notFound`. */
export interface TenantJobId {
  /** The `id` that `send` or `listJobs` has returned. */
  readonly id: string
  /** The tenant that the job must have, or `''` for none. */
  readonly tenantId: string
}

/**
 * What `watch` yields. Pass the last `id` as `after` to continue. `step` is empty in a plain job.
 *
 * - `output`: further values of `reportOutput`. With `hasGap`, it has none, and stands for values that could not be stored.
 * - `reset`: the step runs again, so discard its values.
 * - `children`: the ids of the child jobs of a step, each of which has its own output.
 * - `status`: the new status. Any state but `waiting` and `running` is the last event. With `stopped`, the job continues.
 */
export type JobEvent<TResult> = { readonly id: string } & (
  | { readonly type: 'output'; readonly step: string; readonly values: unknown[]; readonly hasGap?: true }
  | { readonly type: 'reset'; readonly step: string }
  | { readonly type: 'children'; readonly step: string; readonly ids: string[] }
  | { readonly type: 'status'; readonly status: JobStatus<TResult> | { readonly state: 'stopped' } }
)

/** Options of `watch`. */
export interface WatchOptions {
  /** The `id` of the last event that the caller has, as in the header `Last-Event-ID`. @defaultValue from the start */
  readonly after?: string | null | undefined
  /** Makes the iteration reject. @defaultValue none */
  readonly signal?: AbortSignal | undefined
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
  /**
   * Yields the output and the status of the job, until it has ended or the bus begins to stop. Each watch repeats the current
   * status and children, but no output up to `after`.
   *
   * @throws ArgumentError if `after` is not the id of an event.
   */
  watch(options?: WatchOptions): AsyncIterable<JobEvent<TResult>>
  /**
   * Runs a failed job again, with its failed children, or ends the backoff after a failed attempt. Finished steps stay
   * finished. `refused` means that the job was erased, that an operator has cancelled it, or that its parent may have
   * compensated its failure. The audit records `actor`.
   */
  retry(options: { readonly actor: string }): Promise<'retried' | 'notFailed' | 'refused' | 'notFound'>
}
