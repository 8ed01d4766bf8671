import type { BusStorage, SendMiddleware } from '@litebus/bus'
import { isLiteBusError, OptionsError, systemClock } from '@litebus/core'
import { withTimeout } from '@litebus/core/internal'
import type { TransactionHostLike } from './types.ts'

const checkTimeoutMs = 5000
const noTimer = { contractName: 'litebus.check', key: 'none', tenantId: undefined }

/** Adds the host's current transaction to a send that names none. */
export function joinHost(host: TransactionHostLike): SendMiddleware<unknown> {
  return ({ options }, next) =>
    options.transaction === undefined && host.isTransactionActive() ? next({ transaction: host.tx }) : next()
}

/**
 * Cancels a timer that does not exist, in a transaction of the host. An unavailable database passes, as at any start.
 *
 * @throws OptionsError if the storage cannot write in the host's transactions.
 */
export async function checkHost(
  host: TransactionHostLike,
  { timers, partitions }: BusStorage<unknown>,
): Promise<void> {
  if (partitions !== undefined)
    throw new OptionsError('LiteBusModule', [
      'expected no transactionHost with a partitioned storage, found one; it reaches only one database, so pass false, and use the transaction of each handler',
    ])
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
