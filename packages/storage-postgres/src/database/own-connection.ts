import { StoreUnavailableError, type Clock, type Logger } from '@litebus/core'
import { asStoreNotReached } from '@litebus/core/adapter'
import { onNextTurn } from '@litebus/core/internal'
import { endsConnection, fullPoolerRemedy, sqlStateOf, translateError } from '../errors/translate-error.ts'
import type { PostgresPool, PostgresPoolClient, PostgresTransaction } from '../sql/postgres-client.ts'
import { statement, type StatementResult } from '../sql/statement.ts'
import { checkOut, type CheckOutOptions } from './check-out.ts'
import type { LockMonitor } from './lock-monitor.ts'
import { PoolGate } from './pool-gate.ts'
import { serverErrorsOf } from './server-errors.ts'
import { beginToFollow, followedStatusOf, isBusy } from './transaction-status.ts'
import { startTimeout, type Patience } from './waiters.ts'

/** Where connections come from, and how long anything on them may take. */
export interface ConnectionSource extends Pick<CheckOutOptions, 'handlesRefusal'> {
  /** The pool. */
  readonly pool: PostgresPool
  /** Whether the storage has created it, so that the application does not share its sessions. */
  readonly ownsPool?: boolean
  /** The clock. */
  readonly clock: Clock
  /** Milliseconds to wait for a connection. */
  readonly connectTimeoutMs: number
  /** Milliseconds to wait for the answer to one statement of the store's own. */
  readonly statementTimeoutMs: number
  /** Logs slow connections, and connections that the application released in an unusable state. */
  readonly logger: Logger
  /** Explains timeouts. */
  readonly locks?: LockMonitor
  /** Aborts when the storage is closed, and then closes the connections that are in use. */
  readonly closed?: AbortSignal
  /** Called when a read-only connection is closed. */
  readonly onReadOnly?: () => void
}

/** One connection of the pool while the store uses it. */
export interface OwnConnection {
  /** The raw client, for application statements; they have no timeout. */
  readonly client: PostgresTransaction
  /** Runs one statement of the store's own, with a timeout. */
  readonly run: (text: string, values?: readonly unknown[]) => Promise<StatementResult>
  /** Closes the connection at once, whatever runs on it; the server rolls back what was open. */
  breakOff(reason: Error): void
  /** Whether it was lost or closed. */
  isBroken(): boolean
  /** Sets the callback that runs if it is closed instead of returned to the pool. */
  onBroken(callback: () => void): void
}

const readOnly = 'the connection is read-only'

/**
 * Checks out a client that is not in a transaction. A transaction the application left open would absorb the store's
 * writes or be committed half done, so it is rolled back by closing its connection.
 */
async function checkOutIdle(
  { pool, clock, connectTimeoutMs, statementTimeoutMs, logger, onReadOnly, handlesRefusal }: ConnectionSource,
  { doing, onError }: Pick<CheckOutOptions, 'doing' | 'onError'>,
): Promise<PostgresPoolClient> {
  for (;;) {
    const client = await checkOut(pool, {
      doing,
      clock,
      logger,
      onError,
      handlesRefusal,
      limitMs: connectTimeoutMs,
    })
    if (serverErrorsOf(client).isReadOnly) {
      client.off('error', onError)
      PoolGate.of(pool).giveBack(client, new Error(readOnly))
      onReadOnly?.()
      continue
    }
    let fault: unknown
    try {
      // The status arrives only with a response: get one if tracking has just begun, or an unawaited statement is
      // running.
      if (beginToFollow(client) || isBusy(client) === true) {
        const onLate = (): Error =>
          new StoreUnavailableError(
            `expected to ${doing}, found a connection whose last statement was not awaited and did not end in time`,
          )
        await awaitResponse(statement(client, ''), { clock, limitMs: statementTimeoutMs, onLate })
      }
    } catch (error) {
      fault = error
    }
    const status = followedStatusOf(client)
    if (fault === undefined && (status == null || status === 'I')) return client
    client.off('error', onError)
    PoolGate.of(pool).giveBack(client, asError(fault ?? new Error('released within a transaction')))
    if (fault !== undefined) throw asError(fault)
    logger.warn('connection closed: it was released to the pool within a transaction, which is rolled back', {
      doing,
    })
  }
}

/**
 * Takes a connection for `work` and gives it back. One that broke, or did not answer in time, is closed instead: its
 * statement may still run, and a network that drops packets would lose the next one too.
 */
export async function withConnection<T>(
  source: ConnectionSource,
  doing: string,
  work: (connection: OwnConnection) => Promise<T>,
): Promise<T> {
  const { pool, clock, statementTimeoutMs, locks } = source
  let broken: Error | undefined
  let isOut = true
  let statements = 0
  let onBroken: (() => void) | undefined
  // Only recorded here: a lost connection also rejects the running statement.
  const onError = (error: Error): void => {
    broken = error
  }
  const client = await checkOutIdle(source, { doing, onError }).catch((error: unknown) => {
    throw asStoreNotReached(translateError(error, doing))
  })
  const errors = serverErrorsOf(client)
  const lockWait = (): string =>
    locks?.describe(statementTimeoutMs, (client as { readonly processID?: unknown }).processID) ?? ''
  const end = (): void => {
    if (!isOut) return
    isOut = false
    client.off('error', onError)
    if (broken !== undefined) onBroken?.()
    if (errors.isReadOnly) source.onReadOnly?.()
    PoolGate.of(pool).giveBack(client, errors.isReadOnly ? new Error(readOnly) : broken)
  }
  const breakOff = (reason: Error): void => {
    broken ??= reason
    end()
  }
  const onLate = (): Error => {
    // A pooler assigns a server connection at the first statement of a transaction.
    const pooler = statements === 1 ? `; if a pooler has no free connection, ${fullPoolerRemedy}` : ''
    const error = new StoreUnavailableError(
      `expected to ${doing}, found no response from PostgreSQL within ${String(statementTimeoutMs)} ms; the connection was closed${lockWait() || pooler}`,
    )
    breakOff(error)
    return error
  }
  const run: OwnConnection['run'] = async (text, values) => {
    statements += 1
    try {
      return await awaitResponse(statement(client, text, values), {
        clock,
        limitMs: statementTimeoutMs,
        onSlow: locks?.sample,
        onLate,
      })
    } catch (error) {
      // Any error that is not a server response means a broken connection, and so do some SQLSTATEs.
      const state = sqlStateOf(error)
      if (state === undefined || endsConnection(state)) broken ??= asError(error)
      throw error
    }
  }
  let interruption: Error | undefined
  const onClosed = (): void => {
    interruption = new StoreUnavailableError(`expected to ${doing}, found that the storage was closed`)
    breakOff(interruption)
  }
  source.closed?.addEventListener('abort', onClosed)
  try {
    return await work({
      client,
      run,
      breakOff,
      isBroken: () => broken !== undefined,
      onBroken(callback) {
        onBroken = callback
      },
    })
  } catch (error) {
    throw interruption ?? translateError(error, doing, sqlStateOf(error) === '57014' ? lockWait() : '')
  } finally {
    source.closed?.removeEventListener('abort', onClosed)
    end()
  }
}

/** After a blocked event loop, timers run before sockets are read. The timeout waits one turn for a response that has arrived. */
function awaitResponse(
  response: Promise<StatementResult>,
  patience: Patience & { readonly onLate: () => Error },
): Promise<StatementResult> {
  return new Promise((resolve, reject) => {
    let isAnswered = false
    const cancel = startTimeout(patience, () => {
      onNextTurn(() => {
        if (!isAnswered) reject(patience.onLate())
      })
    })
    const onAnswer = (): void => {
      isAnswered = true
      cancel()
    }
    response.then(onAnswer, onAnswer)
    response.then(resolve, reject)
  })
}

function asError(error: unknown): Error {
  return error instanceof Error ? error : new Error(String(error))
}
