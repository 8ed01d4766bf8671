/* MySQL or MariaDB on a clock that skips idle time. The wire writes that clock's time into each statement of the storage. */
import type { BusStorage } from '@litebus/bus'
import { silentLogger, type Clock, type MessageStore } from '@litebus/core'
import type { MysqlTransaction } from '@litebus/storage-mysql'
import { queryMysql } from '../services/mysql/query-mysql.ts'
import type { DatabaseClock } from '../services/postgres/database-clock.ts'
import { createTimerQueue } from '../time/timer-queue.ts'
import { mysqlProtocol } from './mysql-protocol.ts'
import { passingTime } from './pass-time.ts'
import { Wire } from './wire.ts'
import { timeouts, type World } from './worlds.ts'

/** The errors for a lock that is taken. The storage then pauses for up to 100 ms of real time, and tries again. */
const lockErrors = [1205, 1213, 3572]
const longestPauseMs = 120

/** The storage measures this in real time, of which a history takes little. */
const suspectPatienceMs = 20

/** Installs the application's tables and those of the services in an empty database. */
export async function prepareMysql(url: string, services: readonly string[]): Promise<void> {
  const { mysqlStorage } = await import('@litebus/storage-mysql')
  await queryMysql(url, 'CREATE TABLE model_row (id INT); CREATE TABLE model_account (id INT PRIMARY KEY)')
  for (const service of services) {
    await using storage = mysqlStorage({
      connection: url,
      tablePrefix: `${service}_`,
      logger: silentLogger,
      isolation: 'read committed',
    })
    await storage.schema.migrate()
  }
}

/** Empties a database of {@link prepareMysql}, which serves one history at a time. `held` is as for `databaseClock`. */
export async function mysqlWorld(url: string, leaseOnWrite: boolean, { held = false } = {}): Promise<World> {
  const { mysqlStorage } = await import('@litebus/storage-mysql')
  const { createConnection } = await import('mysql2/promise')
  const client = await createConnection({ uri: url, multipleStatements: true, rowsAsArray: true })
  const column = async <T>(sql: string, index = 0): Promise<T[]> =>
    ((await client.query(sql))[0] as T[][]).map((row) => row[index] as T)
  const sessions = (): Promise<number[]> =>
    column('SELECT id FROM information_schema.processlist WHERE db = DATABASE() AND id <> CONNECTION_ID()')
  // A history that has failed may have left transactions open.
  for (const id of await sessions()) await client.query('KILL ?', [id]).catch(() => undefined)
  const tables = (await column<string>('SHOW TABLES')).filter((name) => !/(?:mutex|migration)$/u.test(name))
  await client.query(tables.map((name) => `DELETE FROM ${name}`).join(';'))

  const clock = steppedClock(held ? 0.01 : 1)
  const wire = new Wire(clock)
  let lockErrorAt = -Infinity
  const listener = {
    now: clock.micros,
    onError(errno: number) {
      if (lockErrors.includes(errno)) lockErrorAt = performance.now()
    },
  }
  /** The table `innodb_trx` is not refreshed for as long as it is read often. */
  const countWaiting = async (): Promise<number> => {
    const [status = ''] = await column<string>('SHOW ENGINE INNODB STATUS', 2)
    const waits = status
      .slice(status.indexOf('\nTRANSACTIONS\n'))
      .matchAll(/^LOCK WAIT .*\n\w+ thread id (\d+)/gmu)
    const own = await sessions()
    return [...waits].filter(([, id]) => own.includes(Number(id))).length
  }
  const query = (transaction: unknown, sql: string, values?: unknown[]) =>
    (transaction as MysqlTransaction).query(sql, values)
  const { hostname, port } = new URL(url)

  return {
    clock,
    isVirtual: false,
    open(service, link) {
      const stream = () =>
        wire
          .socket(link, mysqlProtocol(listener))
          .setNoDelay()
          .connect(Number(port || 3306), hostname)
      const options = { connection: { uri: url, stream }, tablePrefix: `${service}_`, logger: silentLogger }
      return waitingOn(
        clock,
        mysqlStorage({
          isolation: 'read committed',
          ...timeouts,
          suspectPatienceMs,
          leaseOnWrite,
          ...options,
        }),
      )
    },
    writeRow: (_, transaction, row) => query(transaction, 'INSERT INTO model_row VALUES (?)', [row]),
    readRows: () => column('SELECT id FROM model_row'),
    sql: {
      lockRow: (transaction, row) =>
        query(transaction, 'INSERT INTO model_account VALUES (?) ON DUPLICATE KEY UPDATE id = id', [row]),
      rollBack: (transaction) => query(transaction, 'ROLLBACK'),
    },
    ...passingTime(clock, wire, {
      countWaiting,
      isRetrying: () => performance.now() - lockErrorAt < longestPauseMs,
    }),
    async [Symbol.asyncDispose]() {
      await clock[Symbol.asyncDispose]()
      await client.end()
    },
  }
}

/** Real time at this speed, and the sum of all steps. */
function steppedClock(speed: number): DatabaseClock & { readonly micros: () => number } {
  let advancedMs = 0
  const start = performance.now()
  const monotonic = (): number => start + (performance.now() - start) * speed + advancedMs
  const timers = createTimerQueue(monotonic)
  const ticker = setInterval(timers.fireDue, 20).unref()
  return {
    now: () => Math.floor(performance.timeOrigin + monotonic()),
    micros: () => Math.floor((performance.timeOrigin + monotonic()) * 1000),
    monotonic,
    schedule: timers.schedule,
    nextTimerAt: timers.nextAt,
    advancedMs: () => advancedMs,
    advance(ms) {
      advancedMs += Math.ceil(ms)
      timers.fireDue()
      return Promise.resolve()
    },
    [Symbol.asyncDispose]() {
      clearInterval(ticker)
      return Promise.resolve()
    },
  }
}

/** The storage has no option `clock`, so this ends the waits of idle processors by the clock of the model. */
function waitingOn(clock: Clock, storage: BusStorage<unknown>): BusStorage<unknown> {
  const onClock = <T extends MessageStore>(store: T): T => ({
    ...store,
    async waitForWork(signal, maxWaitMs, group) {
      const over = new AbortController()
      const timer = clock.schedule(maxWaitMs, over.abort.bind(over))
      await store.waitForWork(AbortSignal.any([signal, over.signal]), maxWaitMs, group)
      timer.cancel()
    },
  })
  return {
    ...storage,
    inbox: onClock(storage.inbox),
    outbox: onClock(storage.outbox),
    forService: (profile) => waitingOn(clock, storage.forService(profile)),
  }
}
