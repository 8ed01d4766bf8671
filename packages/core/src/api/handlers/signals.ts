import type { JobContract } from '../jobs/define-job.ts'

/** Options of `sendSignal`. */
export interface SignalOptions<TTransaction = unknown> {
  /** The contract of the job. */
  readonly job: JobContract<unknown, unknown, unknown, never>
  /** The id of the job, from the receipt of its `send`. This is also the job's `messageId`. */
  readonly id: string
  /**
   * Deduplicates the signal: a job accepts each key only once per signal contract.
   *
   * @defaultValue a generated key. Inside a handler or step, that key is the same in each attempt, so a retry does
   * not send the signal twice. Anywhere else, each call generates a new key.
   */
  readonly key?: string
  /** The tenant of the job, or `''` for none. @defaultValue the tenant of the calling handler or step, or else none */
  readonly tenantId?: string | undefined
  /** The transaction in which the signal is stored. @defaultValue as for `send` */
  readonly transaction?: TTransaction
  /**
   * If the job is a dead letter, stores the signal for its redrive, and returns `sent` instead of
   * `alreadyEnded`.
   *
   * @defaultValue false
   */
  readonly keepIfFailed?: boolean | undefined
}

/** Options of `sendSignal` for a job that is named by its idempotency key. */
export interface SignalByKeyOptions<TTransaction = unknown> extends Omit<SignalOptions<TTransaction>, 'id'> {
  /**
   * The `idempotency.key` with which the job was sent. If no job has this key, the result is `notFound`, and
   * no job is started.
   */
  readonly idempotencyKey: string
  /** Must not be set together with `idempotencyKey`. */
  readonly id?: undefined
}
