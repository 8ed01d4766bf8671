import nodeModule from 'node:module'
import { dirname, join } from 'node:path'
import type { Logger } from '@litebus/core'
import { warnOfMissingInternal } from '@litebus/core/adapter'
import { connect } from 'amqplib'

/** The part of the client's own connection that matters here; the client does not export it. */
interface ClientConnection {
  on(event: string, listener: (reason?: unknown) => void): unknown
  removeListener(event: string, listener: (reason?: unknown) => void): unknown
  open: (this: ClientConnection, fields: unknown, opened?: (error: unknown, reply?: unknown) => void) => void
}

/** Undefined before the first attempt to patch. */
let isPatched: boolean | undefined

/**
 * Fails a connection attempt when the broker's open-ok and close arrive in the same socket read.
 *
 * amqplib (0.10 to 2.3) processes everything it has read before it returns the connection, so such a close has no
 * listener yet. An `error` event then crashes the process; without one, the caller gets a closed connection that never
 * reports it. This patch listens from the start. Other amqplib users in this process also see a rejected attempt.
 */
export function hearEarlyClose(logger: Logger): void {
  isPatched ??= patch()
  if (isPatched) return
  const effect = 'a connection that the broker closes during the handshake can crash the process'
  warnOfMissingInternal(logger, { sdk: 'amqplib', internal: 'Connection.prototype.open', effect })
}

function patch(): boolean {
  const installed = findInstalled()
  if (installed === undefined) return false
  const { prototype } = installed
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
  // A bundle has its own copy, even if another one is installed next to it.
  return installed.connect === connect
}

/** Undefined if amqplib is bundled or structured differently; it is then left unpatched. */
function findInstalled(): { readonly prototype: ClientConnection; readonly connect: unknown } | undefined {
  try {
    // Not imported by name: bundles commonly get a banner that declares `createRequire`.
    const require = nodeModule.createRequire(import.meta.url)
    const file = join(dirname(require.resolve('amqplib')), 'lib', 'connection.js')
    const { Connection } = require(file) as { readonly Connection?: { readonly prototype: ClientConnection } }
    if (typeof Connection?.prototype.open !== 'function') return undefined
    return { prototype: Connection.prototype, connect: (require('amqplib') as { connect: unknown }).connect }
  } catch {
    return undefined
  }
}
