import { isUtf8 } from 'node:buffer'
import type { Logger } from '@litebus/core'
import { warnOfMissingInternal } from '@litebus/core/adapter'
import { connect as connectAmqplib, credentials } from 'amqplib'
import type { AmqpDriverConnection } from './driver.ts'
import { hearEarlyClose } from './early-close.ts'
import type { AmqpConnectionRole, ResolvedAmqpOptions } from './options.ts'

/**
 * Connects with amqplib or the user's `connect` function. The signal aborts only the attempt, not an open connection.
 */
export function dial(
  options: ResolvedAmqpOptions,
  role: AmqpConnectionRole,
  signal: AbortSignal,
): Promise<AmqpDriverConnection> {
  if (options.connect !== undefined) return options.connect(role)
  hearEarlyClose(options.logger)
  const socket = { noDelay: true, timeout: options.connectTimeoutMs, signal, ...options.socketOptions }
  if (options.url !== undefined)
    return connectAmqplib(withHeartbeat(options.url, options), { ...loginOf(options.url), ...socket })
  return connectAmqplib({ heartbeat: options.heartbeatSeconds, ...options.connection }, socket)
}

/** amqplib decodes each byte of a URL's login as one character, which garbles all characters outside ASCII. */
function loginOf(url: string): { readonly credentials?: ReturnType<typeof credentials.plain> } {
  const { username, password } = new URL(url)
  if (!/%[89a-f][\da-f]/iu.test(`${username}:${password}`)) return {}
  return { credentials: credentials.plain(percentDecoded(username), percentDecoded(password)) }
}

/** Bytes that are not UTF-8 are read as Latin-1, and a lone percent sign is kept, both as amqplib does. */
function percentDecoded(text: string): string {
  return text.replaceAll(/(?:%[\da-f]{2})+/giu, (encoded) => {
    const bytes = Buffer.from(encoded.replaceAll('%', ''), 'hex')
    return bytes.toString(isUtf8(bytes) ? 'utf8' : 'latin1')
  })
}

function withHeartbeat(url: string, options: ResolvedAmqpOptions): string {
  const parsed = new URL(url)
  if (!parsed.searchParams.has('heartbeat'))
    parsed.searchParams.set('heartbeat', String(options.heartbeatSeconds))
  return parsed.href
}

/** Passwords that must not appear in any text. */
export function secretsOf(options: ResolvedAmqpOptions): readonly string[] {
  const fromUrl =
    options.url === undefined
      ? []
      : [new URL(options.url).password, percentDecoded(new URL(options.url).password)]
  const fromOptions = options.connection?.['password']
  return [...fromUrl, ...(typeof fromOptions === 'string' ? [fromOptions] : [])]
}

/** The virtual host; empty if the user supplies a `connect` function. */
export function virtualHostOf({ url, connection, connect }: ResolvedAmqpOptions): string {
  if (connect !== undefined) return ''
  const named = url === undefined ? connection?.['vhost'] : safeDecode(new URL(url).pathname.slice(1))
  return typeof named === 'string' && named !== '' ? named : '/'
}

/** Host, port and virtual host, as far as the options name them. */
export function addressOf(options: ResolvedAmqpOptions): string {
  const { hostname, port } = options.url === undefined ? (options.connection ?? {}) : new URL(options.url)
  return JSON.stringify([hostname, port, virtualHostOf(options)])
}

function safeDecode(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    return text
  }
}

/** The parts of a Node socket that matter here. */
export interface SocketLike {
  /** Bytes that wait to be written. */
  readonly writableLength?: number
  /** Ends it at once. */
  destroy?(): void
  /** Buffers writes until `uncork` has been called as many times. */
  cork?(): void
  /** Undoes one `cork`; the last one flushes the buffered writes. */
  uncork?(): void
  /** Adds a listener ahead of the existing ones. */
  prependListener?(event: 'drain', listener: () => void): unknown
  /** Removes a listener. */
  removeListener?(event: 'drain', listener: () => void): unknown
}

/** The socket under a connection of the client; undefined for a client that hides it. */
export function socketOf(connection: AmqpDriverConnection): SocketLike | undefined {
  const { connection: inner } = connection as { readonly connection?: { readonly stream?: SocketLike } }
  return inner?.stream
}

/** Logs a connection that hides its socket or frame size. */
export function checkInternals(connection: AmqpDriverConnection, logger: Logger): void {
  if (socketOf(connection) !== undefined && Number.isFinite(frameMaxOf(connection))) return
  const effect = 'acks count as sent before they are flushed, and oversized headers close the connection'
  warnOfMissingInternal(logger, {
    sdk: 'amqplib',
    internal: 'connection.stream, connection.frameMax',
    effect,
  })
}

/** Largest frame that broker and client agreed on; no limit for a client that hides it. */
export function frameMaxOf(connection: AmqpDriverConnection): number {
  const { connection: inner } = connection as { readonly connection?: { readonly frameMax?: unknown } }
  return typeof inner?.frameMax === 'number' ? inner.frameMax : Number.POSITIVE_INFINITY
}

/**
 * Destroys the socket. The client only half-closes it when heartbeats stop, and a half-open peer would keep the
 * handle, and with it the process, alive for many minutes.
 */
export function destroySocket(connection: AmqpDriverConnection): void {
  socketOf(connection)?.destroy?.()
}

/** True if the socket has passed all data to the operating system, or if the client does not expose it. */
export function socketIsFlushed(connection: AmqpDriverConnection): boolean {
  return (socketOf(connection)?.writableLength ?? 0) === 0
}
