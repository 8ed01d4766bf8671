import { InvalidOperationError } from '@litebus/core'
import { createCallScope } from '@litebus/core/internal'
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
  const current = createCallScope<TTransaction>()
  return {
    async run(work) {
      if (storage.transaction === undefined)
        throw new InvalidOperationError(
          'expected a storage that opens transactions, found one for an ORM; open the transaction with the ORM, and pass it to send',
        )
      return storage.transaction((transaction) => current.run(transaction, () => work(transaction)))
    },
    join(outgoing) {
      const transaction = current.get()
      return transaction === undefined
        ? outgoing
        : { ...outgoing, options: { transaction, ...outgoing.options } }
    },
  }
}
