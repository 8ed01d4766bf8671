import type { MessageContract } from '../contracts/message-contract.ts'
import type { MessageStore } from '../../ports/queue/message-store.ts'
import { defineBatchHandler } from './define-batch-handler.ts'
import { defineHandler, defineTransactionalHandler } from './define-handler.ts'
import { defineHandlers } from './define-handlers.ts'
import type { MessageHandler } from './message-handler.ts'

/** The type of a storage's transactions, as in `TransactionOf<typeof storage>`. */
export type TransactionOf<TStorage> = TStorage extends { readonly inbox: MessageStore<infer TTransaction> }
  ? TTransaction
  : never

/** The functions that declare handlers, for one type of transaction. */
export interface HandlersFor<TTransaction> {
  /** Declares a plain handler. */
  readonly defineHandler: <T, TReturned = never>(
    handler: Parameters<typeof defineHandler<T, TTransaction, TReturned>>[0],
  ) => MessageHandler<T, TTransaction>
  /** Declares one function as the handler of several contracts. */
  readonly defineHandlers: <const TContracts extends readonly MessageContract<unknown>[]>(
    options: Parameters<typeof defineHandlers<TContracts, TTransaction>>[0],
  ) => ReturnType<typeof defineHandlers<TContracts, TTransaction>>
  /** Declares a handler that runs in the transaction that completes its message. */
  readonly defineTransactionalHandler: <T, TReturned = never>(
    handler: Parameters<typeof defineTransactionalHandler<T, TTransaction, TReturned>>[0],
  ) => MessageHandler<T, TTransaction>
  /** Declares a handler that takes several messages in one transaction. */
  readonly defineBatchHandler: <T>(
    options: Parameters<typeof defineBatchHandler<T, TTransaction>>[0],
  ) => MessageHandler<T, TTransaction>
}

/**
 * Returns functions that declare handlers whose `transaction` has the type of this storage's transactions. Only the
 * type of the storage is used.
 */
export const handlersFor: <TTransaction>(storage: {
  readonly inbox: MessageStore<TTransaction>
}) => HandlersFor<TTransaction> = () => ({
  defineHandler,
  defineHandlers,
  defineTransactionalHandler,
  defineBatchHandler,
})
