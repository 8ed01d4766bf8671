import type { ContractReturning, JobReturn, MessageHandler, MessageStore, Returning } from '@litebus/core'
import { executionOf } from '@litebus/core/internal'
import { earlierRunnerOf } from '../../compat/index.ts'
import type { OpenTransaction } from './types.ts'
import { withSteps, type RunSteps } from './with-steps.ts'
import type { RevisedWorkflowContext, WorkflowContext } from './workflow-types.ts'

/** Options of {@link defineWorkflow}. `maxAttempts`, `backoff` and `timeoutMs` are the defaults of each step, and apply to the code between steps. */
export interface WorkflowOptions<T, TTransaction = unknown, TReturned = never> extends Omit<
  MessageHandler<T, TTransaction>,
  'handle' | 'transactional' | 'maxPerCommit' | 'batch' | 'acceptsSteps'
> {
  /** The contract of a job, command or event. */
  readonly contract: ContractReturning<T, TReturned>
  /** Types the `transaction` of steps. Only its type is used. */
  readonly storage?: { readonly inbox: MessageStore<TTransaction> }
  /**
   * Opens the transactions of steps and child jobs, as in `(work) => prisma.$transaction(work)`.
   * @defaultValue the storage opens them
   */
  readonly transaction?: OpenTransaction<TTransaction>
  /**
   * The classes for which `instanceof` works on the failure of a step, as in `[CardDeclined]`. They are stored by name, which a minifier
   * changes. So `defineWorkflow` also takes an object, as in `{ CardDeclined }`, and stores its keys.
   * @defaultValue none besides built-in ones such as `TypeError`, with a warning if a step fails with another
   */
  readonly errors?: readonly { readonly name: string; readonly prototype: Error }[]
  /**
   * The revision of the function. A job keeps that of the workflow that first ran it, as `context.revision`. Raise it with a change,
   * and keep the former path for earlier jobs. An instance with a lower revision lets a job wait.
   * @defaultValue 1
   */
  readonly revision?: number
  /**
   * With `throw`, a cancellation aborts each call without `mustFinish: true`, so that `catch` and `finally` run. With `stop`, it ends
   * the job without running the function again.
   * @defaultValue 'stop', with a warning at the first such cancellation
   */
  readonly onCancel?: 'throw' | 'stop'
  /**
   * What a job does if the function no longer calls one of its stored steps. With `wait`, it waits for a release that does.
   * Do not choose that if an `await` outside a step decides the order of calls, as at a limiter.
   * @defaultValue 'warn'
   */
  readonly onChange?: 'wait' | 'warn'
  /**
   * With `releaseKey`, the later messages of a job's ordering key run once it waits for a sleep, a signal or a child.
   * @defaultValue 'holdKey', with a warning if a message waits behind it
   */
  readonly onWait?: 'releaseKey' | 'holdKey'
  /** Runs from its start after each wait or failure, so its effects belong in steps. */
  readonly handle: (
    message: T,
    context: WorkflowContext<TTransaction>,
  ) => Returning<NoInfer<TReturned>> | JobReturn<NoInfer<TReturned>>
}

/** {@link WorkflowOptions}, with either form of `errors`, and with `revision` in the context. */
export interface WorkflowDefinition<T, TTransaction = unknown, TReturned = never> extends Omit<
  WorkflowOptions<T, TTransaction, TReturned>,
  'errors' | 'handle'
> {
  /** The classes for which `instanceof` works on the failure of a step, as in `{ CardDeclined }`, or a list of them. */
  readonly errors?:
    | Readonly<Record<string, { readonly name: string; readonly prototype: Error }>>
    | readonly { readonly name: string; readonly prototype: Error }[]
  /** Runs from its start after each wait or failure, so its effects belong in steps. */
  readonly handle: (
    message: T,
    context: RevisedWorkflowContext<TTransaction>,
  ) => Returning<NoInfer<TReturned>> | JobReturn<NoInfer<TReturned>>
}

/**
 * Declares a handler with named steps, sleeps, signals and child jobs. It ends as its function would in one process that never
 * fails, where each step is a retry loop.
 *
 * @throws ArgumentError when contract or function are missing, or an option does not exist.
 *
 * @example
 * ```ts
 * import { defineWorkflow } from '@litebus/bus'
 * import { defineJob } from '@litebus/core'
 *
 * const handler = defineWorkflow({
 *   contract: defineJob<string, boolean>({ name: 'watch', version: 1 }),
 *   async handle(url, { step, sleep }) {
 *     const status = async () => (await fetch(url, { method: 'HEAD' })).status
 *     const before = await step('before', status)
 *     await sleep('one day', 86_400_000)
 *     return before !== (await step('after', status))
 *   },
 * })
 * ```
 */
export function defineWorkflow<T, TTransaction = unknown, TReturned = never>(
  options: WorkflowDefinition<T, TTransaction, TReturned>,
): MessageHandler<T, TTransaction> {
  return withSteps(
    'workflow',
    options,
    (context) =>
      (executionOf(context).runWorkflow as RunSteps<TTransaction> | undefined) ??
      earlierRunnerOf(context, 'workflow'),
  )
}
