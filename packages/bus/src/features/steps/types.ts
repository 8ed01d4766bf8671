import type { FinalFailure, JobContract, MessageBusContext, MessageSender, SendOptions } from '@litebus/core'

/** A value as JSON returns it: a `Date` becomes text. */
export type StepValue<T> = T extends { toJSON(): infer TJson }
  ? TJson
  : T extends string | number | boolean
    ? T
    : T extends object
      ? { [Key in keyof T]: StepValue<T[Key]> }
      : T

/** The context of one step. The ids of its messages and timers depend on its name. Minor releases add members. */
export interface StepContext<TTransaction = unknown> extends MessageBusContext<TTransaction> {
  /** A UUID that is the same in each run of this step, for example for an idempotency key. */
  readonly stepId: string
}

/** The options of a child job. It has the tenant of its parent, and no ordering key. */
export type ChildOptions = Pick<
  SendOptions<never>,
  'priority' | 'afterMs' | 'at' | 'headers' | 'correlationId'
>

/** How a child job has ended. `noResult`: its result expired before the parent read it. `unknown`: it was purged. */
export type ChildOutcome<TResult> = { readonly id: string } & (
  | { readonly state: 'succeeded'; readonly result: TResult }
  | { readonly state: 'failed'; readonly failure: FinalFailure }
  | { readonly state: 'cancelled' | 'noResult' | 'unknown' }
)

/**
 * The context of a resumable handler. Each name can be used once per message. When a run ends to wait, its pending calls
 * never settle, and a later run calls the handler again. Minor releases add members.
 */
export interface ResumableContext<TTransaction = unknown> extends Omit<
  MessageBusContext<TTransaction>,
  keyof MessageSender<TTransaction> | 'transaction'
> {
  /** Runs `work` at least once, and stores its value: JSON of up to `maxMessageBytes`. An error is thrown as a plain copy, and stored if the handler continues. */
  readonly step: <T>(
    name: string,
    work: (step: StepContext<TTransaction>) => T | PromiseLike<T>,
  ) => Promise<StepValue<T>>
  /** Like `step`, in a transaction that commits the writes, the sends and the value together. */
  readonly transactionalStep: <T>(
    name: string,
    work: (step: StepContext<TTransaction> & { readonly transaction: TTransaction }) => T | PromiseLike<T>,
  ) => Promise<StepValue<T>>
  /** Continues after some milliseconds, or at a date. The first run that reaches it fixes the time. */
  readonly sleep: (name: string, until: number | Date) => Promise<void>
  /** Sends a job of this service, and continues when it has ended. */
  readonly run: <TInput, TResult>(
    name: string,
    job: JobContract<unknown, TResult, TInput, never>,
    message: NoInfer<TInput>,
    options?: ChildOptions,
  ) => Promise<ChildOutcome<TResult>>
  /** Like `run` for up to 10 000 messages. The outcomes are in their order. */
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
