/* What the store knows about the session of a client of `pg`, and what the server has last reported on it. */
import { sqlStateOf } from '../errors/translate-error.ts'
import type { PreparedStatements } from '../sql/packet.ts'
import type { PostgresTransaction } from '../sql/postgres-client.ts'
import type { Row, Statement } from '../sql/statement.ts'

/** Detects a `pg` client by members that other clients lack. */
export function isClientOfPg(handle: unknown): boolean {
  const { readyForQuery, query } = (handle ?? {}) as Readonly<Record<string, unknown>>
  return typeof readyForQuery === 'boolean' && typeof query === 'function'
}

/**
 * The transaction status of a client of `pg` that is not running anything: `I` idle, `T` in a transaction, `E` in a
 * failed one. Undefined while a statement runs, since the last reported status is stale during that time.
 */
export function statusOf(client: PostgresTransaction): string | null | undefined {
  return isBusy(client) === false ? client.getTransactionStatus?.() : undefined
}

/**
 * The last transaction status that the server has reported to each client. Needed for `pg` 8.20 and older,
 * whose clients do not store that status.
 */
const lastStatuses = new WeakMap<PostgresTransaction, { status?: string }>()

/** The object on which a client of `pg` emits the protocol messages of the server. */
interface ProtocolConnection {
  prependListener(event: 'readyForQuery', listener: (message: { readonly status: string }) => void): unknown
}

/**
 * Starts tracking the transaction status of a client that has no `getTransactionStatus`. Returns true if this call
 * has started the tracking. In that case, {@link trackedStatusOf} knows the status only once the server has sent its
 * next response.
 */
export function startTrackingStatus(client: PostgresTransaction): boolean {
  if (client.getTransactionStatus !== undefined || lastStatuses.has(client) || isBusy(client) === undefined)
    return false
  const { connection } = client as { readonly connection?: ProtocolConnection }
  if (connection === undefined) return false
  const last: { status?: string } = {}
  lastStatuses.set(client, last)
  connection.prependListener('readyForQuery', ({ status }) => {
    last.status = status
  })
  return true
}

/** Like {@link statusOf}, but falls back to the status that {@link startTrackingStatus} has recorded. */
export function trackedStatusOf(client: PostgresTransaction): string | null | undefined {
  return statusOf(client) ?? lastStatuses.get(client)?.status
}

/** Whether the server has last reported an open transaction. A statement that is running now began in that transaction. */
export function wasInTransaction(client: PostgresTransaction): boolean {
  const status = client.getTransactionStatus?.() ?? lastStatuses.get(client)?.status
  return status === 'T' || status === 'E'
}

/** Whether a client of `pg` is running a statement; undefined for other clients. */
export function isBusy(client: PostgresTransaction): boolean | undefined {
  const { readyForQuery } = client as { readonly readyForQuery?: unknown }
  return typeof readyForQuery === 'boolean' ? !readyForQuery : undefined
}

/**
 * The errors on one connection that the store has to react to: refused writes, lock conflicts and idle
 * timeouts. They are recorded whether the statement came from the store, the application, an ORM or a cursor.
 */
interface ServerErrors {
  /** Whether the server has refused a write, as the former primary does after a failover. */
  isReadOnly: boolean
  /** The last deadlock or lock timeout. */
  lockConflict: Error | undefined
  /** Whether the server has ended the session because of `idle_in_transaction_session_timeout`. */
  wasIdleTooLong: boolean
  /**
   * Records an error. Needed only for clients, such as the `pg-native` client, that do not expose their protocol
   * connection.
   */
  readonly record: (error: unknown) => void
}

/** What stays the same for all uses of a pooled connection, or passes from one use to the next. */
export interface Session {
  readonly errors: ServerErrors
  readonly prepared: PreparedStatements
  /** When the server last answered a statement of the store, in the monotonic time of its clock. */
  answeredAt: number
  /**
   * The process id and start time of the session, once they have been asked for. Null behind a pooler, which reports a
   * made-up process id, and shares each session among its clients.
   */
  identity: Row | null | undefined
  /** Whether the whole session has TCP keepalive; undefined until that has been tried. */
  hasKeepAlive: boolean | undefined
  /** The statements that began the last transaction of the application, and the mark that they set. */
  opening: { readonly mark: string | undefined; readonly statements: readonly Statement[] } | undefined
}

/**
 * Keyed by the protocol connection and not by the client, since a pool may wrap its clients anew for each
 * use.
 */
const sessions = new WeakMap<object, Session>()

/** Returns the session of a pooled client. The recording of its errors starts with the first call. */
export function sessionOf(client: PostgresTransaction): Session {
  const { connection } = client as { readonly connection?: Partial<NodeJS.EventEmitter> }
  const known = sessions.get(connection ?? client)
  if (known !== undefined) return known
  const errors: ServerErrors = {
    isReadOnly: false,
    lockConflict: undefined,
    wasIdleTooLong: false,
    record(error) {
      const state = sqlStateOf(error)
      if (state === '25006') errors.isReadOnly = true
      else if (state === '25P03') errors.wasIdleTooLong = true
      else if (state === '40P01' || state === '55P03') errors.lockConflict = error as Error
    },
  }
  connection?.prependListener?.('errorMessage', errors.record)
  const session: Session = {
    errors,
    prepared: new Map(),
    answeredAt: -Infinity,
    identity: undefined,
    hasKeepAlive: undefined,
    opening: undefined,
  }
  sessions.set(connection ?? client, session)
  return session
}
