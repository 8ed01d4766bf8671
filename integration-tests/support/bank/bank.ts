/* The services of `fixtures/workers/bank.ts`, each with two instances in processes of their own. */
import { randomUUID } from 'node:crypto'
import { appendFileSync, readFileSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { BankWorkerSettings } from '../../fixtures/workers/bank-worker.ts'
import { bankTables, type BankService } from '../../fixtures/workers/bank.ts'
import type { Path } from '../../fixtures/workers/mysql-paths.ts'
import { workerEnvironment } from '../../fixtures/workers/worker-settings.ts'
import { startWorker, type WorkerProcess } from '../processes/worker-process.ts'
import { queryMysql } from '../services/mysql/query-mysql.ts'
import type { ServiceNode } from '../services/service-node.ts'
import type { TestVhost } from '../services/services.ts'
import { startTcpProxy, type TcpProxy } from '../services/tcp-proxy.ts'

/** A place for one instance, which reaches the server through a proxy of its own. */
export interface Seat {
  readonly proxy: TcpProxy
  worker: WorkerProcess
  /** Starts another process for this place. The caller ends the earlier one. */
  readonly start: () => Promise<WorkerProcess>
}

export interface Bank extends AsyncDisposable {
  readonly server: ServiceNode
  readonly vhost: TestVhost
  readonly seats: Readonly<Record<BankService, readonly Seat[]>>
  /** The proxy of the senders. */
  readonly proxy: TcpProxy
  /** The release with which instances start. */
  release: 1 | 2
  readonly notePath: (path: Path) => void
  /** How many messages have taken each path, in all processes. */
  readonly countPaths: () => Partial<Record<Path, number>>
  /** The database of a service, without a proxy. */
  readonly urlOf: (service: BankService) => string
  readonly query: <TRow>(service: BankService, sql: string) => Promise<TRow[]>
}

/**
 * The instances of `ledger` share a login. Those of `accounts` have one each, and so cannot end each other's sessions:
 * there, only the fence keeps the transaction of a frozen handler from committing.
 */
const logins = { accounts: ['accounts_1', 'accounts_2'], ledger: ['ledger', 'ledger'] }

export async function openBank(server: ServiceNode, vhost: TestVhost, leaseOnWrite: boolean): Promise<Bank> {
  await using scope = new AsyncDisposableStack()
  const suffix = randomUUID().slice(0, 8)
  const urlOf = (service: BankService, username = 'root'): string =>
    Object.assign(new URL(server.url), { pathname: `/${service}_${suffix}`, username }).href
  const folder = scope.adopt(await mkdtemp(join(tmpdir(), 'bank-')), (made) => rm(made, { recursive: true }))
  const paths = join(folder, 'paths')
  const bank = { release: 1 as Bank['release'] }
  const workers: Promise<WorkerProcess>[] = []
  const openProxy = async () => scope.use(await startTcpProxy({ port: server.port }))
  scope.defer(async () => {
    await Promise.allSettled(workers.map(async (worker) => (await worker).kill()))
  })

  async function seatsOf(name: BankService): Promise<Seat[]> {
    const database = `${name}_${suffix}`
    await server.ctl([`CREATE DATABASE ${database}`, `USE ${database}`, bankTables[name]])
    for (const user of new Set(logins[name].map((login) => `${login}@'127.0.0.1'`)))
      await server.ctl([
        `CREATE USER IF NOT EXISTS ${user}`,
        `GRANT SELECT, INSERT, UPDATE, DELETE, CREATE ON ${database}.* TO ${user}`,
      ])
    return Promise.all(logins[name].map((login) => seatOf(name, login)))
  }

  async function seatOf(name: BankService, login: string): Promise<Seat> {
    const proxy = await openProxy()
    const start = async (): Promise<WorkerProcess> => {
      const settings: BankWorkerSettings = {
        ...{ name, prefix: vhost.prefix, release: bank.release, leaseOnWrite, paths },
        ...{ connection: proxy.through(urlOf(name, login)), broker: vhost.url },
      }
      const starting = startWorker('bank-worker', workerEnvironment(settings))
      workers.push(starting)
      return starting
    }
    return { proxy, start, worker: await start() }
  }

  const [accounts, ledger] = await Promise.all([seatsOf('accounts'), seatsOf('ledger')])
  const seats = { accounts, ledger }
  const proxy = await openProxy()
  const owned = scope.move()
  return Object.assign(bank, {
    ...{ server, vhost, seats, proxy, urlOf },
    notePath(path: Path) {
      appendFileSync(paths, `${path}\n`)
    },
    countPaths() {
      const taken = Map.groupBy(readFileSync(paths, 'utf8').trim().split('\n'), (path) => path)
      return Object.fromEntries([...taken].map(([path, { length }]) => [path, length]))
    },
    query: <TRow>(service: BankService, sql: string) => queryMysql<TRow[]>(urlOf(service), sql),
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  })
}
