import {
  type Logger,
  systemClock,
  postpone,
  type HandlerResult,
  type HandlerReturn,
  type HandlingContext,
} from '@litebus/core'
import { errorFields, createLogThrottle } from '@litebus/core/adapter'
import { isRetryOrReject, resultOfReturned } from '@litebus/core/internal'
import { announceCommit } from './transaction-scope.ts'

const noTransactionDelayMs = 1000

/**
 * Runs a handler in a transaction that an ORM opens, and completes the handler's message in the same transaction. If
 * the handler does not succeed, the transaction is rolled back. If the handler cannot be started, for example because
 * no transaction can be opened, the message is postponed, which does not count as an attempt.
 */
export type HandleInTransaction = (
  context: HandlingContext,
  handle: () => HandlerReturn,
  hasResult: boolean,
) => Promise<HandlerResult>

/**
 * Creates the {@link HandleInTransaction} of one bus. `open` opens a transaction, and `opener` is the name by
 * which log lines refer to that function.
 */
export function createHandleInTransaction(
  opener: string,
  open: (work: (transaction: unknown) => Promise<void>) => PromiseLike<unknown>,
  logger: Logger,
): HandleInTransaction {
  const throttle = createLogThrottle(systemClock)
  return async (context, handle, hasResult) => {
    const attempt: { isOpen: boolean; result?: HandlerResult } = { isOpen: false }
    const committed = Promise.withResolvers<boolean>()
    try {
      await open(async (transaction) => {
        attempt.isOpen = true
        announceCommit(transaction, committed.promise)
        Object.assign(context, { transaction })
        // While this code was waiting for a connection, the attempt may have been aborted, or a stop may have
        // closed the dependencies that the handler needs.
        const isLate = context.signal.aborted || context.stopping.aborted
        const returned = isLate ? postpone({ afterMs: 0 }) : ((await handle()) as HandlerResult)
        if (!hasResult || isRetryOrReject(returned)) attempt.result = resultOfReturned(returned)
        if (attempt.result !== undefined) throw new Error('the handler did not complete its message')
        await context.completeIn(transaction, returned)
      })
      committed.resolve(true)
      return undefined
    } catch (error) {
      committed.resolve(false)
      if (attempt.result !== undefined) return attempt.result
      if (attempt.isOpen) throw error
      const count = throttle()
      if (count > 0)
        logger.warn(
          `${opener} could not open a transaction, so messages wait: check the connection and pool size of the ORM`,
          { count, ...errorFields(error) },
        )
      return postpone({ afterMs: noTransactionDelayMs })
    }
  }
}
