import { existsSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { findProgram } from '../find-program.ts'
import { freePort } from '../free-port.ts'
import { createOwnedHome } from '../owned-home.ts'
import { startOwnedServer } from '../owned-server.ts'
import { runCommand } from '../run-command.ts'
import type { ServiceNode } from '../service-node.ts'
import { queryMysql } from './query-mysql.ts'

export type MysqlFlavour = 'MySQL' | 'MariaDB'

export interface MysqlNodeOptions {
  /** @defaultValue 'MySQL' */
  readonly flavour?: MysqlFlavour
  /** The prefix of an installation. @defaultValue the server that {@link findMysqlServer} finds */
  readonly prefix?: string
  /** Server settings by name, such as `{ max_connections: '20' }`. @defaultValue those of a throw-away server */
  readonly settings?: Readonly<Record<string, string>>
}

/** The server program. `LITEBUS_TEST_MYSQL` names the prefix of an installation of MySQL. */
export async function findMysqlServer(flavour: MysqlFlavour): Promise<string | undefined> {
  const name = flavour === 'MySQL' ? 'mysqld' : 'mariadbd'
  const prefix = flavour === 'MySQL' ? process.env.LITEBUS_TEST_MYSQL : undefined
  const server = [prefix && join(prefix, 'bin', name), findProgram(name), join('/usr/sbin', name)].find(
    (path) => path !== undefined && path !== '' && existsSync(path),
  )
  if (server === undefined) return undefined
  // MariaDB installs its server under the name of MySQL's too.
  return (await runCommand(server, ['--version'])).includes('MariaDB') === (flavour === 'MariaDB')
    ? server
    : undefined
}

const throwAwaySettings = {
  bind_address: '127.0.0.1',
  innodb_flush_log_at_trx_commit: '2',
  innodb_doublewrite: 'OFF',
  innodb_file_per_table: 'OFF',
  sync_binlog: '0',
}

const settingsOf = {
  MySQL: { mysqlx: 'OFF', innodb_flush_method: 'nosync', innodb_log_writer_threads: 'OFF' },
  // Snapshot isolation is the default from version 11.6.2 on, and the harder case for the storage.
  MariaDB: { loose_innodb_snapshot_isolation: 'ON', character_set_server: 'utf8mb4', debug_no_sync: 'ON' },
}

/** Starts a server of the caller's own, with a data folder that goes with it. `ctl` runs its arguments as SQL. */
export async function startMysqlNode({
  flavour = 'MySQL',
  prefix,
  settings = {},
}: MysqlNodeOptions = {}): Promise<ServiceNode> {
  const path = flavour === 'MySQL' ? 'bin/mysqld' : 'sbin/mariadbd'
  const program = prefix === undefined ? await findMysqlServer(flavour) : join(prefix, path)
  if (program === undefined)
    throw new Error(`expected the server program of ${flavour}, found none: run .ci/tools`)
  const home = await createOwnedHome('litebus-mysql-')
  try {
    const asRoot = process.getuid?.() === 0 ? ['--user=root'] : []
    // A server that starts deletes the temporary tables in its `tmpdir`, even those of another server.
    const common = [
      '--no-defaults',
      `--datadir=${join(home.path, 'data')}`,
      `--tmpdir=${home.path}`,
      ...(prefix === undefined ? [] : [`--basedir=${prefix}`]),
      ...asRoot,
    ]
    await initialize(flavour, program, common)
    const port = await freePort()
    const url = `mysql://root@127.0.0.1:${String(port)}/mysql`
    const all = {
      ...throwAwaySettings,
      ...settingsOf[flavour],
      port,
      socket: join(home.path, 'socket'),
      ...settings,
    }
    const args = [...common, ...Object.entries(all).map(([name, value]) => `--${name}=${String(value)}`)]
    const server = await startOwnedServer({
      launch: () => home.spawn({ name: 'mysqld', command: program, args, stopSignal: 'SIGKILL' }),
      probe: () => queryMysql(url, 'SELECT 1'),
      expectation: `${flavour} to accept connections`,
      signals: { stop: 'SIGTERM', kill: 'SIGKILL' },
    })
    const ctl: ServiceNode['ctl'] = async (statements) =>
      JSON.stringify(await queryMysql(url, statements.join(';')))
    return { ...server, url, port, ctl, [Symbol.asyncDispose]: () => home[Symbol.asyncDispose]() }
  } catch (error) {
    await home[Symbol.asyncDispose]()
    throw error
  }
}

/** Creates the data folder, with an account `root` that has no password and can log in over TCP. */
async function initialize(flavour: MysqlFlavour, program: string, common: readonly string[]): Promise<void> {
  if (flavour === 'MariaDB') {
    const beside = join(dirname(program), '../bin/mariadb-install-db')
    const installer = existsSync(beside) ? beside : 'mariadb-install-db'
    await runCommand(installer, [...common, '--auth-root-authentication-method=normal', '--skip-test-db'])
  } else
    await runCommand(program, [
      ...common,
      '--initialize-insecure',
      '--innodb_flush_method=nosync',
      '--innodb_doublewrite=OFF',
    ])
}
