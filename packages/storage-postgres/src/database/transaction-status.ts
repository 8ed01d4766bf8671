import type { PostgresTransaction } from './postgres-client.ts'

/**
 * The transaction status of a client of `pg` that is not running anything: `I` idle, `T` in a transaction, `E` in a failed one.
 * While it runs something, what it last heard is old.
 */
export function statusOf(client: PostgresTransaction): string | null | undefined {
  return isBusy(client) === false ? client.getTransactionStatus?.() : undefined
}

/** What the server last said on clients of `pg` 8.20 and older, which do not keep it. */
const heard = new WeakMap<PostgresTransaction, { status?: string }>()

/** Where a client of `pg` gets the messages of the server. */
interface ProtocolConnection {
  prependListener(event: 'readyForQuery', listener: (message: { readonly status: string }) => void): unknown
}

/**
 * Follows the status of a client that does not tell it. True the first time: {@link followedStatusOf} knows it after the next
 * answer.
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

/** {@link statusOf}, also for a client that is followed. */
export function followedStatusOf(client: PostgresTransaction): string | null | undefined {
  return statusOf(client) ?? heard.get(client)?.status
}

/** Whether a client of `pg` is running something; of others that is not known. */
export function isBusy(client: PostgresTransaction): boolean | undefined {
  const { readyForQuery } = client as { readonly readyForQuery?: unknown }
  return typeof readyForQuery === 'boolean' ? !readyForQuery : undefined
}
