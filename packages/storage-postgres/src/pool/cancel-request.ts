/*
 * Sends the CancelRequest of the PostgreSQL protocol. It needs no login and no free connection slot, and poolers forward it.
 * Each request opens a short-lived connection, so an instance can have twice as many sockets as sessions for a moment.
 */
import type { EventEmitter } from 'node:events'
import { isIP, type Socket } from 'node:net'
import { clearTimeout, setTimeout } from 'node:timers'

/** The protocol connection of a `pg` client. All supported versions have these members, except `sslNegotiation`. */
interface ProtocolConnection extends EventEmitter {
  readonly stream: Socket
  readonly ssl: boolean | { readonly key?: unknown }
  readonly sslNegotiation?: string
  connect(portOrPath: number | string, host?: string): void
  requestSsl(): void
  cancel(processId: number, secretKey: unknown): void
}

/** A client of `pg` that has logged in. */
export interface CancellableClient {
  readonly connection: ProtocolConnection
  readonly host: string
  readonly port: number
  readonly processID: number
  readonly secretKey: unknown
  end(): Promise<void>
}

/** False for the clients of other drivers, and of `pg-native`. */
export function isCancellable(client: object): client is CancellableClient {
  const { connection, processID } = client as Partial<CancellableClient>
  return typeof processID === 'number' && typeof connection?.cancel === 'function'
}

/**
 * The server closes the connection when it has acted on the request, and this side waits for that as long as PgBouncer's
 * `cancel_wait_timeout` does by default. PgBouncer 1.18 can crash if a client closes it earlier (pgbouncer#846).
 */
const limitMs = 10_000

/**
 * Asks the server to cancel the statement that a client is running. Resolves when the request has been processed or has
 * failed; the protocol does not report whether it had an effect. `createStream` is the client's option `stream`.
 *
 * `Client.cancel` of `pg` is no substitute, because it would send the secret key without TLS.
 */
export function requestCancel(client: CancellableClient, createStream: unknown): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<undefined>()
  let request: ProtocolConnection | undefined
  const finish = (): void => {
    clearTimeout(timer)
    request?.stream.destroy()
    resolve(undefined)
  }
  const timer = setTimeout(finish, limitMs).unref()
  try {
    const { connection, host, port, processID, secretKey } = client
    const { ssl, sslNegotiation } = connection
    const isTunnelled = typeof createStream === 'function'
    // A host name can stand for several servers, and only the one that runs the statement knows the key.
    const address = (isTunnelled ? undefined : connection.stream.remoteAddress) ?? host
    const Connection = connection.constructor as new (config: object) => ProtocolConnection
    const opened = (request = new Connection({
      stream: isTunnelled ? createStream : undefined,
      ssl: ssl && tlsOptions(ssl, host),
      sslNegotiation,
    }))
    const send = (): void => {
      opened.cancel(processID, secretKey)
    }
    opened.on('error', finish).on('end', finish).on('sslconnect', send)
    opened.on('connect', () => {
      if (!ssl) send()
      else if (sslNegotiation !== 'direct') opened.requestSsl()
    })
    if (host.startsWith('/')) opened.connect(`${host}/.s.PGSQL.${String(port)}`)
    else opened.connect(port, address)
    // A request that nobody awaits any more must not keep the process running.
    opened.stream.unref()
  } catch {
    finish()
  }
  return promise
}

/** The client's TLS options for a connection by address. `pg` hides the private key from a copy. */
function tlsOptions(ssl: true | { readonly key?: unknown }, host: string): object {
  return { ...(ssl !== true && { ...ssl, key: ssl.key }), ...(isIP(host) === 0 && { servername: host }) }
}
