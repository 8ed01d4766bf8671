import type { BackoffOptions, JobContract, MessageContract } from '@litebus/core'
import type { RejectResult, RetryResult } from '@litebus/core/adapter'
import type { ChildOptions, ChildOutcome, ResumableContext, StepContext, StepValue } from './types.ts'

/** Options of one step of a workflow. */
export interface StepOptions {
  /** Attempts before its failure is final, including the first. `timeoutBudget` does not extend them. @defaultValue the workflow's */
  readonly maxAttempts?: number
  /** Delay between attempts; each member overrides the workflow's. */
  readonly backoff?: BackoffOptions
  /** Milliseconds until an attempt fails, and its `signal` aborts. @defaultValue the workflow's */
  readonly timeoutMs?: number
  /**
   * Whether it continues after a `postpone` if the workflow's function has ended without it, as when `Promise.all` has rejected.
   * @defaultValue false, with a warning for each job that drops it
   */
  readonly mustFinish?: boolean
}

/** Options of the child jobs of a workflow. */
export interface WorkflowChildOptions<TInput = unknown> extends ChildOptions {
  /** Identifies a child within its step, also if the step runs again after a restore. @defaultValue its payload */
  readonly key?: string | ((message: TInput) => string)
  /** Milliseconds until the unfinished children are cancelled. @defaultValue none */
  readonly timeoutMs?: number
  /**
   * Whether the workflow starts and awaits these children even if its function has ended, as when `Promise.all` has rejected.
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
  'step' | 'transactionalStep' | 'run' | 'runAll'
> {
  /** Exists only in the type. */
  readonly [madeByLiteBus]: true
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
    <T>(
      name: string,
      signal: MessageContract<T>,
      options: { readonly timeoutMs: number },
    ): Promise<Received<T>>
    <TSignals extends Readonly<Record<string, MessageContract<unknown>>>>(
      name: string,
      signals: TSignals,
      options: { readonly timeoutMs: number },
    ): Promise<ReceivedOneOf<TSignals>>
  }
}
