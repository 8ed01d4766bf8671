import { AsyncLocalStorage } from 'node:async_hooks'
import { InvalidOperationError } from '@litebus/core'
import type { BusStorage, OutgoingMessage } from './bus-options.ts'

/** The transactions that a bus opens. */
export interface BusTransactions<TTransaction> {
  /** Runs work in a new transaction. */
  readonly run: <T>(work: (transaction: TTransaction) => Promise<T>) => Promise<T>
  /** Adds the transaction of the surrounding `run` to a message that names none. */
  join(outgoing: OutgoingMessage<TTransaction>): OutgoingMessage<TTransaction>
}

/** Creates the transactions of one bus. */
export function createTransactions<TTransaction>(
  storage: BusStorage<TTransaction>,
): BusTransactions<TTransaction> {
  const current = new AsyncLocalStorage<{ transaction?: TTransaction }>()
  return {
    async run(work) {
      if (storage.transaction === undefined)
        throw new InvalidOperationError(
          'expected a storage that opens transactions, found one for an ORM; open the transaction with the ORM, and pass it to send',
        )
      return storage.transaction(async (transaction) => {
        const scope: { transaction?: TTransaction } = { transaction }
        try {
          return await current.run(scope, work, transaction)
        } finally {
          // Timers and connections that the work has created keep its context.
          delete scope.transaction
        }
      })
    },
    join(outgoing) {
      const transaction = current.getStore()?.transaction
      return transaction === undefined
        ? outgoing
        : { ...outgoing, options: { transaction, ...outgoing.options } }
    },
  }
}
