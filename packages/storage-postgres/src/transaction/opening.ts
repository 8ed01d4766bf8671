/*
 * Begins a transaction for the application's work, at once or together with the work's first statement.
 *
 * The latter saves a round trip. But a BEGIN of its own also finds a dead connection or a full pooler before the work has
 * started, and the message then loses no attempt. So BEGIN waits for the first statement only on a direct connection on
 * which the server has just answered, and only until the end of this turn of the event loop (`lent-transaction.ts`).
 */
import type { Clock } from '@litebus/core'
import type { OwnConnection } from '../pool/own-connection.ts'
import type { Statement } from '../sql/statement.ts'
import { keepTransactionAlive, setMark } from './abandoned-transactions.ts'

/** The isolation level of all transactions of the store. */
export const begin = 'begin isolation level read committed'

/**
 * SQL that sets a marker in a transaction before it is lent to the application. If the application ends that
 * transaction and begins another, the new one does not have the marker.
 */
const setMarker = "set local litebus.work = 'open'"

/** Whether the transaction in which a statement runs is the one that was lent. */
export const isMarked = "current_setting('litebus.work', true) = 'open'"

/** How long after an answer of the server a connection is taken to work. */
const trustedMs = 100

/** The statements that begin a transaction on this connection. `mark` is that of `StaleTransactions`. */
export function openingOf(
  { client, session }: OwnConnection,
  mark: string | undefined,
): readonly Statement[] {
  if (session.opening !== undefined && session.opening.mark === mark) return session.opening.statements
  const keepAlive = session.hasKeepAlive === true ? [] : keepTransactionAlive
  const marks = mark === undefined ? [setMarker] : [setMarker, setMark(client, mark)]
  session.opening = { mark, statements: [begin, ...keepAlive, ...marks].map((text) => ({ text })) }
  return session.opening.statements
}

/** Whether the opening of a transaction may wait for the first statement of its work. */
export function mayDeferOpening(connection: OwnConnection, clock: Clock): boolean {
  // The storages on one pool can have different clocks.
  const silentMs = Math.abs(clock.monotonic() - connection.session.answeredAt)
  return silentMs < trustedMs && connection.sendsPackets()
}
