import { randomBytes, timingSafeEqual } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { ArgumentError } from '@litebus/core'
import { createConsole } from './console.ts'
import { checkAccess } from './http/access.ts'
import type { Access, ConsoleOptions } from './types.ts'

/** Options of {@link serveConsole}. `actor` and `permissions` apply to whoever has the URL. */
export interface ServeOptions extends Omit<ConsoleOptions, 'authorize' | 'origins'>, Access {
  /** The port on 127.0.0.1. @defaultValue a free one */
  readonly port?: number | undefined
}

/** A running console server. */
export interface ConsoleServer extends AsyncDisposable {
  /** The URL to open. Its path is a secret token. */
  readonly url: string
  /** Stops running redrives after their current batch, and then the server. Does not close the storage. */
  close(): Promise<void>
}

/** Prevents DNS rebinding. Any port is allowed, since a tunnel may change it. */
const loopbackHost = /^(?:127\.0\.0\.1|localhost|\[::1\])(?::\d+)?$/iu

/**
 * Serves the console on the loopback interface, for one user.
 *
 * @throws ArgumentError if the port is unavailable, or the actor or the permissions are invalid.
 */
export async function serveConsole({
  port = 0,
  actor,
  permissions,
  dataPermissions,
  permissionsByService,
  mayRerun,
  maySignal,
  mayPauseContracts,
  ...options
}: ServeOptions): Promise<ConsoleServer> {
  const access = checkAccess({
    actor,
    permissions,
    dataPermissions,
    permissionsByService,
    mayRerun,
    maySignal,
    mayPauseContracts,
  })
  // Not a cookie, which the browser would also send to every other port of this host.
  const path = `/${randomBytes(24).toString('hex')}`
  const hasToken = ({ url }: Request): boolean => {
    const given = Buffer.from(new URL(url).pathname)
    return given.length === path.length && timingSafeEqual(given, Buffer.from(path))
  }
  const handler = createConsole({
    ...options,
    authorize: (request) =>
      loopbackHost.test(request.headers.get('host') ?? '') && hasToken(request) ? access : undefined,
  })
  const server = createServer((request, response) => void handler.node(request, response))
  try {
    await once(server.listen(port, '127.0.0.1'), 'listening')
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException
    throw new ArgumentError(
      `expected to listen on port ${String(port)}, found ${String(code)}: choose another port`,
    )
  }
  async function close(): Promise<void> {
    await handler.close()
    await new Promise((resolve) => {
      server.close(resolve).closeAllConnections()
    })
  }
  const url = `http://127.0.0.1:${String((server.address() as AddressInfo).port)}${path}`
  return { url, close, [Symbol.asyncDispose]: close }
}
