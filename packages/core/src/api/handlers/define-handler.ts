import { ArgumentError } from '../errors/errors.ts'
import type { HandlerContext } from './handler-context.ts'
import { copyHandler, handlerFaults } from './handler-faults.ts'
import type {
  HandlerReturn,
  HandlingContext,
  MessageHandler,
  TransactionalContext,
} from './message-handler.ts'
import type { MessageBusContext } from './bus-context.ts'
import type { ContractReturning, JobReturn, Returning } from '../jobs/define-job.ts'

/**
 * Declares a handler; the type of the message comes from the contract.
 *
 * @throws ArgumentError when contract or function are missing, or an option does not exist.
 *
 * @example
 * ```ts
 * import { defineContract, defineHandler } from '@litebus/core'
 *
 * const handler = defineHandler({
 *   contract: defineContract<{ url: string }>({ name: 'ping', version: 1 }),
 *   maxAttempts: 5,
 *   async handle({ url }, { signal }) {
 *     const response = await fetch(url, { method: 'HEAD', signal })
 *     if (!response.ok) throw new Error(response.statusText) // retried with backoff
 *   },
 * })
 * ```
 */
export function defineHandler<T, TTransaction = unknown, TReturned = never>(
  handler: Omit<MessageHandler<T, TTransaction>, 'handle'> & {
    readonly contract: ContractReturning<T, TReturned>
    readonly handle: (
      message: T,
      context: HandlingContext<TTransaction> & MessageBusContext<TTransaction>,
    ) => Returning<NoInfer<TReturned>> | JobReturn<NoInfer<TReturned>>
  },
): MessageHandler<T, TTransaction> {
  requireHandler(handler)
  return Object.freeze(copyHandler(handler) as MessageHandler<T, TTransaction>)
}

function requireHandler(given: unknown): void {
  const faults = handlerFaults(given)
  if (faults.length > 0) throw new ArgumentError(faults.join('; '))
}

/**
 * Declares a handler that runs in a transaction of the store. Its database writes, its sends and the completion of its
 * message commit together.
 *
 * @throws ArgumentError when contract or function are missing, or `transactional` is given as false.
 *
 * @example
 * ```ts
 * import { defineContract, handlersFor } from '@litebus/core'
 * import { postgresStorage } from '@litebus/storage-postgres'
 *
 * const storage = postgresStorage({ connection: process.env.DATABASE_URL })
 * const { defineTransactionalHandler } = handlersFor(storage) // types `transaction`
 * const handler = defineTransactionalHandler({
 *   contract: defineContract<{ id: string }>({ name: 'bill', version: 1 }),
 *   async handle({ id }, { transaction }) {
 *     await transaction.query('insert into invoices (order_id) values ($1)', [id])
 *   },
 * })
 * ```
 */
export function defineTransactionalHandler<T, TTransaction, TReturned = never>(
  handler: Omit<MessageHandler<T, TTransaction>, 'handle'> & {
    readonly contract: ContractReturning<T, TReturned>
    readonly handle: (
      message: T,
      context: TransactionalContext<TTransaction> & MessageBusContext<TTransaction>,
    ) => Returning<NoInfer<TReturned>> | JobReturn<NoInfer<TReturned>>
  },
): MessageHandler<T, TTransaction> {
  requireHandler(handler)
  if (handler.transactional === false)
    throw new ArgumentError('expected a transactional handler, found transactional: false')
  const { handle, ...rest } = copyHandler(handler)
  return Object.freeze({
    ...rest,
    transactional: true,
    handle: (message: T, context: HandlerContext<TTransaction>) =>
      handle(
        message,
        context as TransactionalContext<TTransaction> & MessageBusContext<TTransaction>,
      ) as HandlerReturn,
  })
}
