import type { FinalFailure, JobContract, MessageBusContext, MessageSender, SendOptions } from '@litebus/core'

/**
 * The type of a value after it has been stored as JSON and read back. For example, a `Date` becomes a string.
 */
export type StepValue<T> = T extends { toJSON(): infer TJson }
  ? TJson
  : T extends string | number | boolean
    ? T
    : T extends object
      ? { [Key in keyof T]: StepValue<T[Key]> }
      : T

/**
 * The context of one step. The ids of the messages and timers that the step sends are derived from the step's name.
 *
 * Minor versions of LiteBus may add members to this interface, which would break your own implementation of it.
 */
export interface StepContext<TTransaction = unknown> extends MessageBusContext<TTransaction> {
  /**
   * A UUID that is the same in each attempt of this step. Use it, for example, as the idempotency key for an
   * external API.
   */
  readonly stepId: string
}

/** The options of a child job. A child always has the tenant of its parent, and no ordering key. */
export type ChildOptions = Pick<
  SendOptions<never>,
  'priority' | 'afterMs' | 'at' | 'headers' | 'correlationId'
>

/**
 * How a child job has ended. `noResult` means that its result expired before the parent read it. `unknown` means that
 * the child was purged.
 */
export type ChildOutcome<TResult> = { readonly id: string } & (
  | { readonly state: 'succeeded'; readonly result: TResult }
  | { readonly state: 'failed'; readonly failure: FinalFailure }
  | { readonly state: 'cancelled' | 'noResult' | 'unknown' }
)

/**
 * The base of a workflow's context. Each step name can be used once per message. When the handler has to wait, its
 * pending promises never settle, and it is later called again from its start.
 *
 * Minor versions of LiteBus may add members to this interface, which would break your own implementation of it.
 */
export interface ResumableContext<TTransaction = unknown> extends Omit<
  MessageBusContext<TTransaction>,
  keyof MessageSender<TTransaction> | 'transaction'
> {
  /**
   * Runs `work` at least once, and stores its value as JSON of up to `maxMessageBytes`. If `work` throws, the handler
   * gets a new `Error` that has the text, number and boolean fields of the original, but neither its class nor its
   * nested objects.
   *
   * If the handler catches that error and continues, the failure is stored, and later runs get the same error without
   * running `work` again. If the error fails the handler, the next attempt runs `work` again.
   */
  readonly step: <T>(
    name: string,
    work: (step: StepContext<TTransaction>) => T | PromiseLike<T>,
  ) => Promise<StepValue<T>>
  /** Like `step`, in a transaction that commits the writes, the sends and the value together. */
  readonly transactionalStep: <T>(
    name: string,
    work: (step: StepContext<TTransaction> & { readonly transaction: TTransaction }) => T | PromiseLike<T>,
  ) => Promise<StepValue<T>>
  /**
   * Waits for some milliseconds, or until a date. The end time is stored when the handler first reaches this
   * call, and does not change afterwards.
   */
  readonly sleep: (name: string, until: number | Date) => Promise<void>
  /** Sends a job of this service as a child, and returns its outcome when the child has ended. */
  readonly run: <TInput, TResult>(
    name: string,
    job: JobContract<unknown, TResult, TInput, never>,
    message: NoInfer<TInput>,
    options?: ChildOptions,
  ) => Promise<ChildOutcome<TResult>>
  /** Like `run`, for up to 10 000 messages. The outcomes are in the order of the messages. */
  readonly runAll: <TInput, TResult>(
    name: string,
    job: JobContract<unknown, TResult, TInput, never>,
    messages: readonly NoInfer<TInput>[],
    options?: ChildOptions,
  ) => Promise<ChildOutcome<TResult>[]>
}

/** Runs work in a transaction of an ORM, which commits unless the work throws. */
export type OpenTransaction<TTransaction> = (
  work: (transaction: TTransaction) => Promise<void>,
) => PromiseLike<unknown>
