import type { ContractReturning, JobReturn, MessageHandler, MessageStore, Returning } from '@litebus/core'
import type { OpenTransaction, ResumableContext } from '../features/workflows/definition/types.ts'
import { earlierRunnerOf } from './step-entries.ts'
import { withSteps } from '../features/workflows/definition/with-steps.ts'

/**
 * Options of {@link defineResumableHandler}. `timeoutMs` limits each run of the function, and the count for
 * `maxAttempts` starts again after each wait.
 */
export interface ResumableHandlerOptions<T, TTransaction = unknown, TReturned = never> extends Omit<
  MessageHandler<T, TTransaction>,
  'handle' | 'transactional' | 'maxPerCommit' | 'batch' | 'acceptsSteps'
> {
  /** The contract of a job, command or event. */
  readonly contract: ContractReturning<T, TReturned>
  /** Gives the `transaction` of steps its type. The value is not used at run time. */
  readonly storage?: { readonly inbox: MessageStore<TTransaction> }
  /**
   * Opens the transactions of steps and child jobs, as in `(work) => prisma.$transaction(work)`.
   * @defaultValue the storage opens them
   */
  readonly transaction?: OpenTransaction<TTransaction>
  /**
   * The handler's function. It is called again from its start after each wait or failure, so put its side
   * effects into steps.
   */
  readonly handle: (
    message: T,
    context: ResumableContext<TTransaction>,
  ) => Returning<NoInfer<TReturned>> | JobReturn<NoInfer<TReturned>>
}

/**
 * Declares a handler with named steps, sleeps and child jobs. A later run skips the steps that have finished.
 *
 * @throws ArgumentError when contract or function are missing, or an option does not exist.
 *
 * @deprecated Use `defineWorkflow`, which retries a step before its error reaches `catch`. A workflow
 * continues the unfinished jobs of the handler that it replaces.
 */
export function defineResumableHandler<T, TTransaction = unknown, TReturned = never>(
  options: ResumableHandlerOptions<T, TTransaction, TReturned>,
): MessageHandler<T, TTransaction> {
  return withSteps('resumable handler', options, (context) => earlierRunnerOf(context, 'resumable'))
}
