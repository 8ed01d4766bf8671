import type { BackoffOptions, JobContract, MessageContract } from '@litebus/core'
import type { RejectResult, RetryResult } from '@litebus/core/adapter'
import type { ChildOptions, ChildOutcome, ResumableContext, StepContext, StepValue } from './types.ts'

/** The options of each call of a workflow. */
export interface CallOptions {
  /**
   * Aborts the call, which then rejects with `STEP_ABORTED`. It first waits for a running attempt or for its cancelled children, and
   * returns their outcome if they have one. @defaultValue none
   */
  readonly signal?: AbortSignal | undefined
  /**
   * With `true`, the call continues after a cancellation, and after the workflow's function has ended, as when `Promise.all` has
   * rejected. With `false`, it makes no further attempt after that end.
   * @defaultValue a step still retries after that end; any other call is dropped, with a warning for each job
   */
  readonly mustFinish?: boolean | undefined
}

/** Options of `receive`. */
export interface ReceiveOptions extends CallOptions {
  /** Milliseconds until it ends without a signal. */
  readonly timeoutMs: number
  /**
   * Once this call has ended, the senders of its signals get `alreadyEnded`. Later calls still receive those that were `sent` before.
   * @defaultValue false
   */
  readonly last?: boolean
}

/** Options of one step of a workflow. */
export interface StepOptions extends Pick<CallOptions, 'signal'> {
  /** Attempts before its failure is final, including the first. `timeoutBudget` does not extend them. @defaultValue the workflow's */
  readonly maxAttempts?: number
  /** Delay between attempts; each member overrides the workflow's. */
  readonly backoff?: BackoffOptions
  /** Milliseconds until an attempt fails, and its `signal` aborts. @defaultValue the workflow's */
  readonly timeoutMs?: number
  /**
   * Stores each attempt before its work starts, which takes one more commit. A crash or stop then uses that attempt, so that
   * `maxAttempts: 1` means at most once.
   * @defaultValue false
   */
  readonly storeAttemptFirst?: boolean
  /**
   * With `true`, it continues after a cancellation, and after the workflow's function has ended, as when `Promise.all` has rejected.
   * With `false`, it makes no further attempt after that end.
   * @defaultValue after that end it still retries, but a `postpone` drops it, with a warning for each job
   */
  readonly mustFinish?: boolean
}

/** Options of the child jobs of a workflow. */
export interface WorkflowChildOptions<TInput = unknown> extends ChildOptions, Pick<CallOptions, 'signal'> {
  /** Identifies a child within its step, also if the step runs again after a restore. @defaultValue its payload */
  readonly key?: string | ((message: TInput) => string)
  /** Milliseconds until the unfinished children are cancelled. @defaultValue none */
  readonly timeoutMs?: number
  /**
   * Whether the workflow starts and awaits these children even after a cancellation, or after its function has ended.
   * @defaultValue false, with a warning for each job that drops them
   */
  readonly mustFinish?: boolean
}

/** The end of a wait for a signal. */
export type Received<T> = { readonly state: 'received'; readonly payload: T } | { readonly state: 'timedOut' }

/** The end of a wait for one of several signals. `signal` is the key of its contract. */
export type ReceivedOneOf<TSignals> =
  | {
      [Key in keyof TSignals]: {
        readonly state: 'received'
        readonly signal: Key
        readonly payload: TSignals[Key] extends MessageContract<infer T> ? T : never
      }
    }[keyof TSignals]
  | { readonly state: 'timedOut' }

/** Refuses the result of a query, which JSON cannot carry. */
export type NoQueryResult<T> = 0 extends 1 & T
  ? unknown
  : [Extract<T, { readonly rows: unknown; readonly rowCount: unknown }>] extends [never]
    ? unknown
    : { readonly 'await the query, and return its rows or nothing': never }

declare const madeByLiteBus: unique symbol

/**
 * The context of a workflow. Each name can be used once per message, or again after its step has failed. When a run ends to wait,
 * its pending calls never settle, and a later run calls the workflow again. Only LiteBus creates this type, and minor releases
 * add members: test a workflow on a test bus.
 */
export interface WorkflowContext<TTransaction = unknown> extends Omit<
  ResumableContext<TTransaction>,
  'step' | 'transactionalStep' | 'sleep' | 'run' | 'runAll'
> {
  /** Exists only in the type. */
  readonly [madeByLiteBus]: true
  /** Continues after some milliseconds, or at a date. The first run that reaches it fixes the time. */
  readonly sleep: (name: string, until: number | Date, options?: CallOptions) => Promise<void>
  /**
   * Runs `work` until it succeeds, and stores its value as JSON. It may return `retry`, `postpone` or `reject`, like a handler.
   * Only its final failure is thrown, as a `StepError`.
   */
  readonly step: <T>(
    name: string,
    work: (step: StepContext<TTransaction>) => T | PromiseLike<T>,
    options?: StepOptions,
  ) => Promise<StepValue<Exclude<T, RetryResult | RejectResult>>>
  /** Like `step`, in a transaction that commits the writes, the sends and the value together. */
  readonly transactionalStep: <T>(
    name: string,
    work: ((step: StepContext<TTransaction> & { readonly transaction: TTransaction }) => T | PromiseLike<T>) &
      NoQueryResult<NoInfer<T>>,
    options?: StepOptions,
  ) => Promise<StepValue<Exclude<T, RetryResult | RejectResult>>>
  /** Sends a job of this service, and continues when it has ended. */
  readonly run: <TInput, TResult>(
    name: string,
    job: JobContract<unknown, TResult, TInput, never>,
    message: NoInfer<TInput>,
    options?: WorkflowChildOptions<NoInfer<TInput>>,
  ) => Promise<ChildOutcome<TResult>>
  /** Like `run` for up to 10 000 messages. The outcomes are in their order. */
  readonly runAll: <TInput, TResult>(
    name: string,
    job: JobContract<unknown, TResult, TInput, never>,
    messages: readonly NoInfer<TInput>[],
    options?: WorkflowChildOptions<NoInfer<TInput>>,
  ) => Promise<ChildOutcome<TResult>[]>
  /** Continues with the oldest signal from `sendSignal` that no other call has received, or after `timeoutMs`. */
  readonly receive: {
    <T>(name: string, signal: MessageContract<T>, options: ReceiveOptions): Promise<Received<T>>
    <TSignals extends Readonly<Record<string, MessageContract<unknown>>>>(
      name: string,
      signals: TSignals,
      options: ReceiveOptions,
    ): Promise<ReceivedOneOf<TSignals>>
  }
}

/** The context that a workflow gets. `revision` is not in {@link WorkflowContext}, so that the wrappers of that type keep compiling. */
export interface RevisedWorkflowContext<TTransaction = unknown> extends WorkflowContext<TTransaction> {
  /** The `revision` of the workflow that first ran this job. */
  readonly revision: number
}
