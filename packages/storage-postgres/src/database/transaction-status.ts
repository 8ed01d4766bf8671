import type { PostgresTransaction } from '../sql/postgres-client.ts'

/**
 * The transaction status of a client of `pg` that is not running anything: `I` idle, `T` in a transaction, `E` in a
 * failed one. Undefined while a statement runs, since the last reported status is then stale.
 */
export function statusOf(client: PostgresTransaction): string | null | undefined {
  return isBusy(client) === false ? client.getTransactionStatus?.() : undefined
}

/** The last reported status of clients of `pg` 8.20 and older, which do not store it. */
const heard = new WeakMap<PostgresTransaction, { status?: string }>()

/** Where a client of `pg` gets the messages of the server. */
interface ProtocolConnection {
  prependListener(event: 'readyForQuery', listener: (message: { readonly status: string }) => void): unknown
}

/**
 * Starts tracking the status of a client that does not expose it. Returns true if tracking has just begun:
 * {@link followedStatusOf} has the status after the next response.
 */
export function beginToFollow(client: PostgresTransaction): boolean {
  if (client.getTransactionStatus !== undefined || heard.has(client) || isBusy(client) === undefined)
    return false
  const { connection } = client as { readonly connection?: ProtocolConnection }
  if (connection === undefined) return false
  const last: { status?: string } = {}
  heard.set(client, last)
  connection.prependListener('readyForQuery', ({ status }) => {
    last.status = status
  })
  return true
}

/** {@link statusOf}, also for a client whose status is tracked. */
export function followedStatusOf(client: PostgresTransaction): string | null | undefined {
  return statusOf(client) ?? heard.get(client)?.status
}

/** Whether a client of `pg` is running a statement; undefined for other clients. */
export function isBusy(client: PostgresTransaction): boolean | undefined {
  const { readyForQuery } = client as { readonly readyForQuery?: unknown }
  return typeof readyForQuery === 'boolean' ? !readyForQuery : undefined
}
