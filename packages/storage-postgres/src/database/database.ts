import { InvalidOperationError } from '@litebus/core'
import { untilAborted } from '@litebus/core/adapter'
import { withConnection, type ConnectionSource, type OwnConnection } from './own-connection.ts'
import { createPlaces } from './places.ts'
import { createRareWarning } from './rare-warning.ts'
import { lendTransaction, type LentTransaction } from './lent-transaction.ts'
import type { Row, Run } from './statement.ts'
import { sqlStateOf } from './translate-error.ts'

export type { Row, Run }

/** The store's own connections. */
export interface Database {
  /** Runs one statement in a transaction of its own, READ COMMITTED. */
  run(doing: string, text: string, values: readonly unknown[]): Promise<readonly Row[]>
  /** Runs work in one transaction, READ COMMITTED. */
  transaction<T>(doing: string, work: (run: Run) => Promise<T>): Promise<T>
  /**
   * Runs work of the application in one transaction, READ COMMITTED. Its own statements are not bounded in time; when
   * the signal aborts, the connection is closed, which rolls back, and the call rejects. As much of it runs at a time as
   * leaves connections for the rest: without them leases would run out while their handlers work.
   */
  transactionOf<T>(
    doing: string,
    work: (run: Run, lent: LentTransaction) => Promise<T>,
    signal?: AbortSignal,
  ): Promise<T>
  /** Runs one statement with whatever isolation level is the default: reads that decide nothing. */
  read(doing: string, text: string, values: readonly unknown[]): Promise<readonly Row[]>
  /**
   * SQL that is true as long as somebody waits for the statement, and fails it later. `run` gives up alone: what waited for
   * a lock would take leases for nobody as soon as it gets it.
   */
  readonly isAwaited: string
  /**
   * SQL of a column for the statement behind the work of {@link Database.transactionOf}. From there on the server ends a
   * transaction whose machine has vanished: it has locked its message, which nobody else could take.
   */
  readonly endsWhenIdle: string
  /** The default isolation level of sessions was found to be another one. */
  expectOtherIsolation(): void
}

const begin = 'begin isolation level read committed'
/** Between two statements of its own the store only computes: whoever is silent for longer has vanished. */
const longestIdleMs = 10_000
/* Ends with the transaction: work of the application may end it and begin another one, and this one is not that. */
const beginMarked = `${begin}; set local litebus.work = 'open'`

/** Whether the transaction in which a statement runs is the one that {@link Database.transactionOf} has begun. */
export const isMarked = "current_setting('litebus.work', true) = 'open'"

/** Builds the access to a pool. */
export function createDatabase(source: ConnectionSource): Database {
  // Whether single statements find READ COMMITTED by default; otherwise each needs BEGIN and COMMIT around it.
  let readCommitted = true
  const limitMs = Math.ceil(source.statementTimeoutMs)
  const idleMs = String(Math.min(limitMs, longestIdleMs))
  // The server gives up as well, so that no lock outlives what nobody waits for, nor a machine that vanished between two
  // statements; one round trip, like BEGIN alone.
  const beginBounded = `${begin}; set local statement_timeout = ${String(limitMs)}; set local idle_in_transaction_session_timeout = ${idleMs}`
  const warn = createRareWarning(source)
  const places = createPlaces({ ...source, limitMs: source.connectTimeoutMs })
  const read: Database['read'] = (doing, text, values) =>
    withConnection(source, doing, async ({ run }) => (await run(text, values)).rows)
  const transaction: Database['transaction'] = (doing, work) =>
    withConnection(source, doing, (connection) => inTransaction(connection, beginBounded, work))
  return {
    read,
    transaction,
    // The time of the transaction: that of the statement begins anew once it was parsed, which waits for locks of tables.
    isAwaited: `case when clock_timestamp() < transaction_timestamp() + interval '${String(limitMs)} milliseconds'
      then true else ('the caller gave up, it is ' || clock_timestamp()::text)::boolean end`,
    endsWhenIdle: `set_config('idle_in_transaction_session_timeout', '${idleMs}', true)`,
    transactionOf(doing, work, signal) {
      if (places.takesAll) {
        warn(
          'pool of one connection: a transactional handler keeps it from leases, renewals and its own other writes; raise max',
        )
      }
      const inConnection = (connection: OwnConnection): ReturnType<typeof work> => {
        const onAbort = (): void => {
          connection.breakOff(new Error('the transaction was given up'))
        }
        if (signal?.aborted === true) onAbort()
        signal?.addEventListener('abort', onAbort, { once: true })
        const lent = lendTransaction(connection.client, () => {
          warn('statement of a handler refused: its transaction had ended; await all that a handler starts')
        })
        return inTransaction(connection, beginMarked, (run) => work(run, lent)).finally(() => {
          lent.settled()
          signal?.removeEventListener('abort', onAbort)
        })
      }
      // The place is free once nobody waits any longer, also where the work never ends.
      const inPlace = (): ReturnType<typeof work> => {
        signal?.throwIfAborted()
        return untilAborted(withConnection(source, doing, inConnection), signal)
      }
      return untilAborted(places.within(doing, inPlace), signal)
    },
    expectOtherIsolation() {
      readCommitted = false
    },
    async run(doing, text, values) {
      if (readCommitted) {
        try {
          return await read(doing, text, values)
        } catch (error) {
          if (sqlStateOf(error) !== 'LB001') throw error
          readCommitted = false
        }
      }
      return transaction(doing, (run) => run(text, values))
    },
  }
}

async function inTransaction<T>(
  connection: OwnConnection,
  beginning: string,
  work: (run: Run) => Promise<T>,
): Promise<T> {
  await connection.run(beginning)
  try {
    const result = await work(async (text, values) => (await connection.run(text, values)).rows)
    await commit(connection)
    return result
  } catch (error) {
    // A failure here marks the connection, which is closed then.
    await connection.run('rollback').catch(() => undefined)
    throw error
  }
}

/** Commits and checks that it was a commit: an aborted transaction answers ROLLBACK without an error. */
async function commit(connection: OwnConnection): Promise<void> {
  const { command } = await connection.run('commit')
  if (command === 'COMMIT') return
  throw new InvalidOperationError(
    `expected the transaction to commit, found that an earlier error had aborted it (${command})`,
  )
}
