import {
  ArgumentError,
  defineHandler,
  InvalidOperationError,
  type ContractReturning,
  type HandlerResult,
  type JobReturn,
  type MessageHandler,
  type MessageStore,
  type Returning,
} from '@litebus/core'
import { optionFaults } from '@litebus/core/adapter'
import type { OpenTransaction, ResumableContext } from './types.ts'

/** The key under which the context of each handler has {@link Resume}. Unlike a mark on the handler, it survives wrappers. */
export const resumeKey: unique symbol = Symbol.for('litebus.resume')

/** Runs a handler on the stored steps of its message. `context` may be a copy that a wrapper has made. */
export type Resume<TTransaction> = (
  context: object,
  handle: (context: ResumableContext<TTransaction>) => unknown,
  open: OpenTransaction<TTransaction> | undefined,
) => Promise<unknown>

/** Options of {@link defineResumableHandler}. `timeoutMs` limits each run, and `maxAttempts` counts from the last wait. */
export interface ResumableHandlerOptions<T, TTransaction = unknown, TReturned = never> extends Omit<
  MessageHandler<T, TTransaction>,
  'handle' | 'transactional' | 'maxPerCommit' | 'batch'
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
  /** Runs from its start after each wait or failure, so its effects belong in steps. */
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
 * @example
 * ```ts
 * import { defineResumableHandler } from '@litebus/bus'
 * import { defineJob } from '@litebus/core'
 *
 * const handler = defineResumableHandler({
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
export function defineResumableHandler<T, TTransaction = unknown, TReturned = never>(
  options: ResumableHandlerOptions<T, TTransaction, TReturned>,
): MessageHandler<T, TTransaction> {
  const { storage, transaction, handle, ...rest } = Object(options) as typeof options
  const shape = { storage: 'object?', transaction: 'function?', handle: 'function' } as const
  const faults = [...optionFaults('handler.', { storage, transaction, handle }, { shape })]
  for (const name of ['transactional', 'maxPerCommit', 'batch'].filter((one) => one in rest))
    faults.push(`expected no ${name} on a resumable handler, found it; use context.transactionalStep`)
  if (faults.length > 0) throw new ArgumentError(faults.join('; '))
  return defineHandler<T, TTransaction>({
    ...rest,
    handle(message, context) {
      const { [resumeKey]: resume } = context as { readonly [resumeKey]?: Resume<TTransaction> }
      if (resume === undefined || context.transaction !== undefined)
        throw new InvalidOperationError(
          `expected the resumable handler of ${rest.contract.name} in a bus and outside a transaction, found it elsewhere; pass it to createBus as it is`,
        )
      return resume(
        context,
        (own) => handle.call(options, message, own),
        transaction,
      ) as Promise<HandlerResult>
    },
  })
}
