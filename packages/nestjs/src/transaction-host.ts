import type { BusStorage, SendMiddleware } from '@litebus/bus'
import { isLiteBusError, OptionsError, systemClock, type Clock, type Logger } from '@litebus/core'
import { createTransactionScope, withTimeout } from '@litebus/core/internal'
import type { TransactionHostLike } from './types.ts'

const checkTimeoutMs = 5000
const noTimer = { contractName: 'litebus.check', key: 'none', tenantId: undefined }

/**
 * Adds the host's current transaction to a send that names none.
 *
 * After a rollback, the host tells code that is still running, such as another branch of a failed `Promise.all`, that it has
 * no transaction. A send of that code would then be stored on its own. So this function also wraps the methods of the host
 * that begin and suspend transactions, to learn their outcomes, and rejects such a send as `bus.transaction` does.
 */
export function joinHost(host: TransactionHostLike, clock: Clock, logger: Logger): SendMiddleware<unknown> {
  const scope = createTransactionScope<undefined>(clock, logger)
  const current = (): unknown => (host.isTransactionActive() ? host.tx : undefined)
  for (const name of ['withTransaction', 'withoutTransaction']) {
    const method = Reflect.get(host, name) as ((...values: unknown[]) => Promise<unknown>) | undefined
    if (typeof method !== 'function') continue
    Reflect.set(host, name, async (...values: unknown[]) => {
      const work = values.at(-1) as (...given: unknown[]) => unknown
      const outer = current()
      const { promise: outcome, resolve } = Promise.withResolvers<boolean>()
      const inScope = (...given: unknown[]): unknown => {
        const own = current()
        if (own === outer) return work(...given)
        // Work that has suspended the transaction around it does not share its outcome.
        const committed = own === undefined ? Promise.resolve(true) : outcome
        return scope.run({ value: undefined, committed }, () => work(...given))
      }
      // The host names the function in its warnings.
      Object.defineProperty(inScope, 'name', { value: work.name })
      try {
        const result = await method.call(host, ...values.slice(0, -1), inScope)
        resolve(true)
        return result
      } finally {
        resolve(false)
      }
    })
  }
  return ({ options }, next) => {
    if (options.transaction !== undefined) return next()
    return host.isTransactionActive() ? next({ transaction: host.tx }) : scope.join(() => next())
  }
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
