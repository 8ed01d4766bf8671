import nodeModule from 'node:module'
import { dirname, join } from 'node:path'

/** The part of the client's own connection that matters here; the client does not export it. */
interface ClientConnection {
  on(event: string, listener: (reason?: unknown) => void): unknown
  removeListener(event: string, listener: (reason?: unknown) => void): unknown
  open: (this: ClientConnection, fields: unknown, opened?: (error: unknown, reply?: unknown) => void) => void
}

let isHeard = false

/**
 * Fails a connection attempt when the broker's open-ok and close arrive in the same socket read.
 *
 * amqplib (0.10 to 2.3) processes everything it has read before it returns the connection, so such a close has no
 * listener yet. An `error` event then crashes the process; without one, the caller gets a closed connection that never
 * reports it. This patch listens from the start. Other amqplib users in this process also see a rejected attempt.
 */
export function hearEarlyClose(): void {
  if (isHeard) return
  isHeard = true
  const prototype = findConnection()
  if (prototype === undefined) return
  const { open } = prototype
  prototype.open = function (fields, opened) {
    let end: { readonly reason: unknown } | undefined
    const hear = (reason?: unknown): void => {
      end ??= { reason: reason ?? new Error('the connection closed while it was opened') }
    }
    this.on('error', hear)
    this.on('close', hear)
    open.call(this, fields, (error, reply) => {
      if (end === undefined) {
        this.removeListener('error', hear)
        this.removeListener('close', hear)
      }
      opened?.(error ?? end?.reason ?? null, reply)
    })
  }
}

/** Undefined if amqplib is bundled or structured differently; it is then left unpatched. */
function findConnection(): ClientConnection | undefined {
  try {
    // Not imported by name: bundles commonly get a banner that declares `createRequire`.
    const require = nodeModule.createRequire(import.meta.url)
    const file = join(dirname(require.resolve('amqplib')), 'lib', 'connection.js')
    const { Connection } = require(file) as { readonly Connection?: { readonly prototype: ClientConnection } }
    return typeof Connection?.prototype.open === 'function' ? Connection.prototype : undefined
  } catch {
    return undefined
  }
}
