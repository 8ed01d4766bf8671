import type { BusStorage, SendMiddleware } from '@litebus/bus'
import {
  isLiteBusError,
  OptionsError,
  postpone,
  systemClock,
  type HandlerResult,
  type HandlerReturn,
  type Logger,
} from '@litebus/core'
import { errorFields } from '@litebus/core/adapter'
import { announceCommit, createLogThrottle, isRetryOrReject, withTimeout } from '@litebus/core/internal'
import type { MessageContext, TransactionHostLike } from './types.ts'

const checkTimeoutMs = 5000
const noTransactionDelayMs = 1000
const noTimer = { contractName: 'litebus.check', key: 'none', tenantId: undefined }

/** Adds the host's current transaction to a send that names none. */
export function joinHost(host: TransactionHostLike): SendMiddleware<unknown> {
  return ({ options }, next) =>
    options.transaction === undefined && host.isTransactionActive() ? next({ transaction: host.tx }) : next()
}

/**
 * Runs a handler in a transaction of the host that also completes its message. Any result but success rolls back. If the
 * handler cannot be started, no attempt is used.
 */
export type HandleInHost = (
  context: MessageContext,
  handle: () => HandlerReturn,
  hasResult: boolean,
) => Promise<HandlerResult>

/** Creates the {@link HandleInHost} of one bus. */
export function createHandleInHost(host: TransactionHostLike, logger: Logger): HandleInHost {
  const throttle = createLogThrottle(systemClock)
  return async (context, handle, hasResult) => {
    const attempt: { isOpen: boolean; result?: HandlerResult } = { isOpen: false }
    const committed = Promise.withResolvers<boolean>()
    try {
      await host.withTransaction(async () => {
        attempt.isOpen = true
        const transaction = host.tx
        announceCommit(transaction, committed.promise)
        Object.assign(context, { transaction })
        // The wait for a connection can outlast the attempt, and the providers that the handler needs.
        const isLate = context.signal.aborted || context.stopping.aborted
        const returned = isLate ? postpone({ afterMs: 0 }) : ((await handle()) as HandlerResult)
        if (!hasResult || isRetryOrReject(returned)) attempt.result = returned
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
          'transactionHost could not open a transaction, so messages wait: check the connection and pool size of the ORM',
          { count, ...errorFields(error) },
        )
      return postpone({ afterMs: noTransactionDelayMs })
    }
  }
}

/**
 * Cancels a timer that does not exist, in a transaction of the host. An unavailable database passes, as at any start.
 *
 * @throws OptionsError if the storage cannot write in the host's transactions.
 */
export async function checkHost(host: TransactionHostLike, { timers }: BusStorage<unknown>): Promise<void> {
  if (timers === undefined) return
  const tryInHost = (): Promise<unknown> =>
    errorOf(host.withTransaction(() => timers.cancel(noTimer, host.tx)))
  const cause = await tryInHost()
  const refusal = (fault: string): Error => new OptionsError('LiteBusModule', [fault], { cause })
  if (isLiteBusError(cause, 'INVALID_OPERATION'))
    throw refusal(
      "expected a storage that accepts the transactions of transactionHost, found one that refuses them; wrap it in your ORM's adapter, as in typeOrmStorage(postgresStorage(…))",
    )
  if (!isLiteBusError(cause) || (await errorOf(timers.cancel(noTimer))) !== undefined) return
  // An outage may have ended between the two writes.
  if (isLiteBusError(await tryInHost()))
    throw refusal(
      "expected transactionHost to reach the tables of the storage, found that only the storage's own connection does; connect both to the same database with the same privileges, or pass false",
    )
}

/** Resolves to undefined if the write succeeds in time. */
function errorOf(write: Promise<unknown>): Promise<unknown> {
  const onLate = (): Error => new Error('no answer')
  return withTimeout(write, { clock: systemClock, limitMs: checkTimeoutMs, onLate }).then(
    () => undefined,
    (error: unknown) => error,
  )
}
