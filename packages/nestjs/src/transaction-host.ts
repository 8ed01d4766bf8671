import type { BusStorage, SendMiddleware } from '@litebus/bus'
import {
  isLiteBusError,
  OptionsError,
  systemClock,
  type HandlerResult,
  type HandlerReturn,
} from '@litebus/core'
import { withTimeout } from '@litebus/core/internal'
import type { MessageContext, TransactionHostLike } from './types.ts'

const checkTimeoutMs = 5000
const noTimer = { contractName: 'litebus.check', key: 'none', tenantId: undefined }

/** Adds the host's current transaction to a send that names none. */
export function joinHost(host: TransactionHostLike): SendMiddleware<unknown> {
  return ({ options }, next) =>
    options.transaction === undefined && host.isTransactionActive() ? next({ transaction: host.tx }) : next()
}

/** Runs a handler in a transaction of the host that also completes its message. Any result but success rolls back. */
export async function handleInHost(
  host: TransactionHostLike,
  context: MessageContext,
  handle: () => HandlerReturn,
): Promise<HandlerResult> {
  let result: HandlerResult
  try {
    await host.withTransaction(async () => {
      const transaction = host.tx
      Object.assign(context, { transaction })
      result = (await handle()) as HandlerResult
      if (result !== undefined) throw new Error('the handler did not complete its message')
      await context.completeIn(transaction)
    })
  } catch (error) {
    if (result === undefined) throw error
  }
  return result
}

/**
 * Cancels a timer that does not exist, in a transaction of the host. An unavailable database passes, as at any start.
 *
 * @throws OptionsError if the storage refuses the host's transactions.
 */
export async function checkHost(host: TransactionHostLike, { timers }: BusStorage<unknown>): Promise<void> {
  try {
    const write = host.withTransaction(async () => timers?.cancel(noTimer, host.tx))
    await withTimeout(write, {
      clock: systemClock,
      limitMs: checkTimeoutMs,
      onLate: () => new Error('no answer'),
    })
  } catch (cause) {
    if (!isLiteBusError(cause, 'INVALID_OPERATION')) return
    throw new OptionsError(
      'LiteBusModule',
      [
        "expected a storage that accepts the transactions of transactionHost, found one that refuses them; wrap it in your ORM's adapter, as in typeOrmStorage(postgresStorage(…))",
      ],
      { cause },
    )
  }
}
