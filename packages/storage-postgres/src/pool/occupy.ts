/* Occupies a connection of the pool for work whose duration the application controls. */
import { StoreUnavailableError } from '@litebus/core'
import { isServerFull } from '../errors/translate-error.ts'
import { shortageOf } from './check-out.ts'
import { ConnectionBudget, type Permit } from './connection-budget.ts'
import { withConnection, type ConnectionSource, type OwnConnection } from './own-connection.ts'

/** Who occupies a connection. */
export interface Occupant {
  /** Description of the operation, for error messages. */
  readonly doing: string
  /** The name under which the work competes for connections in the {@link ConnectionBudget}. */
  readonly share: string
  readonly signal: AbortSignal | undefined
}

/**
 * Waits for a permit of the pool's budget, and runs `work` on a connection. If the signal aborts, or the budget recalls the
 * permit, the connection is closed, the permit is released, and the call rejects, even if `work` never ends.
 *
 * `source` has to have `handlesRefusal`.
 */
export function occupy<T>(
  source: ConnectionSource,
  { doing, share, signal }: Occupant,
  work: (connection: OwnConnection) => Promise<T>,
): Promise<T> {
  const { pool, clock, locks, connectTimeoutMs } = source
  const { promise, resolve, reject } = Promise.withResolvers<T>()
  const deadline = clock.monotonic() + connectTimeoutMs
  let permit: Permit | undefined
  let connection: OwnConnection | undefined
  let givenUp: AbortSignal | undefined

  const release = (): void => {
    permit?.release()
    permit = undefined
  }
  const giveUp = ({ target }: Event): void => {
    givenUp = target as AbortSignal
    connection?.breakOff(new Error('the transaction was given up'))
    release()
    reject(givenUp.reason)
  }
  const start = (own: OwnConnection): Promise<T> => {
    givenUp?.throwIfAborted()
    return work((connection = own))
  }
  const run = async (limitMs: number): Promise<void> => {
    try {
      permit = await ConnectionBudget.of(pool).forTransaction(share, {
        clock,
        limitMs,
        onSlow: locks?.sample,
      })
      if (permit === undefined)
        throw noPermit(source, doing, Math.round(clock.monotonic() - deadline + connectTimeoutMs))
      givenUp?.throwIfAborted()
      permit.recalled?.addEventListener('abort', giveUp)
      resolve(await permit.run(() => withConnection(source, doing, start)))
    } catch (error) {
      const isRefused =
        connection === undefined && error instanceof StoreUnavailableError && isServerFull(error.cause)
      if (!isRefused || permit === undefined || clock.monotonic() >= deadline) reject(error)
      else {
        // The server has refused a new connection because it is at its connection limit. On that error,
        // `PoolGate` has lowered its limit to the connections that the pool already has, which also lowers the
        // number of permits. So the transaction waits for a permit again, for the rest of its time limit.
        release()
        return run(deadline - clock.monotonic())
      }
    }
    release()
    signal?.removeEventListener('abort', giveUp)
  }
  if (signal?.aborted === true) reject(signal.reason)
  else {
    signal?.addEventListener('abort', giveUp)
    void run(connectTimeoutMs)
  }
  return promise
}

function noPermit({ pool, locks }: ConnectionSource, doing: string, waitedMs: number): Error {
  const { remedy, ...options } = shortageOf(pool, locks?.describe(waitedMs))
  return new StoreUnavailableError(
    `Could not ${doing}: other transactions held all connections that they may take for ${String(waitedMs)} ms${remedy}`,
    options,
  )
}
