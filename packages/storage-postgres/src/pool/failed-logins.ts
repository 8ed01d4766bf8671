/*
 * Closes the socket of a login that fails in the client, for example because its password function throws. `pg` leaves that
 * socket open, and the server would keep a connection slot for it until `authentication_timeout`, by default a minute.
 */
import { setImmediate } from 'node:timers'
import type pg from 'pg'
import { processWide } from '@litebus/core/adapter'
import { markPasswordFailure } from '../errors/login-errors.ts'
import type { PostgresPool } from '../sql/postgres-client.ts'

const passwordRequests = [
  'authenticationCleartextPassword',
  'authenticationMD5Password',
  'authenticationSASL',
]

/** The clients that are watched, and whether the server has asked each for its password. */
const logins = processWide('watchedLogins', () => new WeakMap<object, { isAsked: boolean }>())

/** Watches the login of a client that has not connected yet. It leaves no listener on a client that has logged in. */
export function watchLogin(client: Partial<pg.Client>): void {
  const { connection, processID } = client as Partial<pg.Client> & { readonly processID?: unknown }
  if (connection === undefined || processID !== null || logins.has(client)) return
  const login = { isAsked: false }
  logins.set(client, login)
  const onRequest = (): void => {
    login.isAsked = true
  }
  const onError = (error: unknown): void => {
    // A fault of the network has destroyed the socket before it is reported.
    if (awaitsPassword(client) && !connection.stream.destroyed) markPasswordFailure(error)
    connection.stream.destroy()
  }
  for (const request of passwordRequests) connection.on(request, onRequest)
  connection.prependListener('error', onError).once('readyForQuery', () => {
    for (const request of passwordRequests) connection.off(request, onRequest)
    connection.off('error', onError)
  })
}

/** `pg` replaces a password function with its result. */
function awaitsPassword(client: Partial<pg.Client>): boolean {
  return logins.get(client)?.isAsked === true && typeof client.password === 'function'
}

/** A pool of `pg` has no event for a client that fails to connect, so this reads its private list. Empty for other pools. */
function clientsOf(pool: PostgresPool): readonly Partial<pg.Client>[] {
  const { _clients: clients } = pool as { readonly _clients?: unknown }
  return Array.isArray(clients) ? (clients as Partial<pg.Client>[]) : []
}

/** Whether a login of the pool is waiting for the result of its password function. */
export function isWaitingForPassword(pool: PostgresPool): boolean {
  return clientsOf(pool).some(awaitsPassword)
}

/**
 * Returns a function that watches the logins which a pool starts in this turn of the event loop. It has to be called whenever
 * the pool may open a connection. The server cannot have asked for a password before the turn ends.
 */
export function createLoginWatch(pool: PostgresPool): () => void {
  let isDue = false
  const watchAll = (): void => {
    isDue = false
    for (const client of clientsOf(pool)) watchLogin(client)
  }
  return () => {
    if (!isDue) setImmediate(watchAll)
    isDue = true
  }
}
