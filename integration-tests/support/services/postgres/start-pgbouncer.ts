import { chmod, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { Client } from 'pg'
import { findProgram } from '../find-program.ts'
import { freePort } from '../free-port.ts'
import { createOwnedHome } from '../owned-home.ts'
import { startOwnedServer } from '../owned-server.ts'
import type { ServiceNode } from '../service-node.ts'
import { postgresAccount } from './postgres-account.ts'

/** Starts a PgBouncer in transaction mode in front of a database, which it enters as the user of the URL. */
export async function startPgbouncer(
  databaseUrl: string,
  overrides: Readonly<Record<string, string>> = {},
): Promise<Pick<ServiceNode, 'url' | typeof Symbol.asyncDispose>> {
  const program = findProgram('pgbouncer') ?? '/usr/sbin/pgbouncer'
  const target = new URL(databaseUrl)
  const port = await freePort()
  const home = await createOwnedHome('litebus-pgbouncer-')
  const password = target.password === '' ? '' : ` password='${decodeURIComponent(target.password)}'`
  const settings = join(home.path, 'pgbouncer.ini')
  const lines = Object.entries({ pool_mode: 'transaction', max_client_conn: '500', ...overrides }).map(
    (entry) => entry.join(' = '),
  )
  await chmod(home.path, 0o755)
  await writeFile(
    settings,
    `[databases]
* = host=${target.hostname} port=${target.port === '' ? '5432' : target.port} user=${target.username}${password}
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = ${String(port)}
unix_socket_dir =
auth_type = any
${lines.join('\n')}
`,
  )
  const url = `postgres://anybody@127.0.0.1:${String(port)}${target.pathname}`
  try {
    await startOwnedServer({
      // It refuses to run as root.
      launch: () =>
        home.spawn({
          name: 'pgbouncer',
          command: program,
          args: ['-q', settings],
          ...postgresAccount(),
          stopSignal: 'SIGTERM',
        }),
      async probe() {
        const client = new Client({ connectionString: url })
        await client.connect()
        await client.end()
      },
      expectation: 'PgBouncer to accept connections',
      signals: { stop: 'SIGTERM', kill: 'SIGKILL' },
    })
  } catch (error) {
    await home[Symbol.asyncDispose]()
    throw error
  }
  return { url, [Symbol.asyncDispose]: () => home[Symbol.asyncDispose]() }
}
