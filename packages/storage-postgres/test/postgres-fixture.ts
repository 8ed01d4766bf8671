import { randomBytes } from 'node:crypto'
import { setTimeout } from 'node:timers/promises'
import pg from 'pg'
import type {
  BusStorageBinding,
  CallersTransaction,
  DedupBinding,
  OperationsBinding,
  Scope,
  StoreBinding,
  StorePair,
} from '@litebus/conformance'
import { noTelemetry, silentLogger, systemClock, type Clock, type Telemetry } from '@litebus/core'
import { postgres, type TestDatabase } from '../../../integration-tests/support/services/index.ts'
import { databaseClock } from '../../../integration-tests/support/services/postgres/database-clock.ts'
import { startTcpProxy } from '../../../integration-tests/support/services/tcp-proxy.ts'
import {
  postgresStorage,
  trackTransactions,
  type PostgresStorage,
  type PostgresTransaction,
} from '../src/index.ts'

/** The schema of a {@link migratedDatabase}. Not the default one, so that SQL that ignores the option fails. */
export const migratedSchema = 'litebus_test'

const service = await postgres()
const database = await migratedDatabase()

/** The database of this test file, with the {@link migratedSchema}; it ends with the test command. */
export function databaseUrl(): string {
  return database.url
}

/** A database for one test, with all migrations applied. */
export function migratedDatabase(): Promise<TestDatabase> {
  return service.migratedDatabase(migratedSchema)
}

/** A schema name that nobody else has. */
export function freshSchema(): string {
  return `litebus_test_${randomBytes(6).toString('hex')}`
}

/** Drops a schema. */
export async function dropSchema(schema: string): Promise<void> {
  const client = new pg.Client({ connectionString: databaseUrl() })
  await client.connect()
  await client.query(`drop schema if exists "${schema}" cascade`)
  await client.end()
}

/** What both suites need from a storage besides its stores. */
interface Opened {
  readonly storage: PostgresStorage
  /** Another storage on the same schema, by the clock of another machine if one is given. */
  readonly open: (clock?: Clock) => PostgresStorage
  readonly begin: () => Promise<CallersTransaction<PostgresTransaction>>
  readonly withoutTransaction: () => Promise<PostgresTransaction>
  readonly pass: (ms: number) => Promise<void>
}

const capabilities = { callersTransactions: true, separateClock: true }

/** The connections to a database that has the {@link migratedSchema}. */
interface Access {
  /** The connection of the schema's owner; also used for notifications. */
  readonly owner: string
  /** The connection of the workers. @defaultValue the same */
  readonly worker?: string
}

/** Provides the database of one case. */
export type OpenDatabase = (scope: Scope) => Promise<Access>

/** A {@link migratedDatabase} that ends with the case. */
export const ownDatabase: OpenDatabase = async (scope) => ({ owner: scope.use(await migratedDatabase()).url })

/** How time passes in a case. */
interface Time {
  /** The clock of the storages. */
  readonly clock: Clock
  readonly pass: (ms: number) => Promise<void>
}

/** Provides the time of one case, on the database with this URL. */
export type OpenTime = (scope: Scope, url: string) => Time | Promise<Time>

/** For cases that hold however long a step takes. */
export const realTime = (): Time => ({ clock: systemClock, pass: (ms) => setTimeout(ms) })

/** Leases and delays end when the case lets time pass. Timers stay real, so that a step times no statement out. */
const heldTime: OpenTime = async (scope, url) => {
  const held = scope.use(await databaseClock(url, { held: true }))
  return {
    clock: { ...systemClock, now: () => held.now(), monotonic: () => held.monotonic() },
    pass: held.advance,
  }
}

function openStorage(scope: Scope, { owner, worker = owner }: Access, time = realTime()): Opened {
  // The repair pass would hide a lost wake-up from every case.
  const telemetry: Telemetry = {
    ...noTelemetry,
    count({ name }) {
      if (name.endsWith('keys.repaired')) repairs += 1
    },
  }
  let repairs = 0
  scope.defer(() => {
    if (repairs > 0) throw new Error(`expected no repaired wake-up, found ${String(repairs)}`)
  })
  const open = (clock = time.clock): PostgresStorage =>
    scope.use(
      postgresStorage({ connection: worker, listen: owner, schema: migratedSchema, clock, telemetry }),
    )
  const storage = open()
  const callers = trackTransactions(new pg.Pool({ connectionString: worker, max: 12 }))
  scope.defer(() => callers.end())
  return {
    storage,
    open,
    async begin() {
      const transaction = await callers.connect()
      await transaction.query('begin')
      let isOpen = true
      const end = async (how: 'commit' | 'rollback'): Promise<void> => {
        if (!isOpen) return
        isOpen = false
        await transaction.query(how)
        transaction.release()
      }
      scope.defer(() => end('rollback'))
      return { transaction, commit: () => end('commit'), rollback: () => end('rollback') }
    },
    async withoutTransaction() {
      const client = await callers.connect()
      scope.defer(() => {
        client.release()
      })
      return client
    },
    pass: time.pass,
  }
}

/** A clock that is off by this much. */
function skewedBy(offsetMs: number, { clock }: Time): Clock {
  return { ...clock, now: () => clock.now() + offsetMs }
}

/** The PostgreSQL store, in a fresh database per fixture. */
export const postgresBinding = (
  adapter: string,
  openDatabase = ownDatabase,
  openTime = heldTime,
): StoreBinding => ({
  adapter,
  capabilities: {
    ...capabilities,
    earlyTakeover: true,
    byteLimit: true,
    oldestFirst: true,
    unblockedAge: true,
  },
  async open(scope) {
    const access = await openDatabase(scope)
    const time = await openTime(scope, access.owner)
    const { storage, open, ...rest } = openStorage(scope, access, time)
    const pair = ({ inbox, outbox }: PostgresStorage): StorePair => ({ inbox, outbox })
    return {
      ...pair(storage),
      ...rest,
      another: () => Promise.resolve(pair(open())),
      async disconnectable() {
        const { hostname, port, href } = new URL(access.owner)
        const proxy = scope.use(await startTcpProxy({ host: hostname, port: Number(port || 5432) }))
        const options = {
          connection: proxy.through(href),
          schema: migratedSchema,
          ownerTimeoutMs: 1000,
          logger: silentLogger,
        }
        return {
          ...pair(scope.use(postgresStorage(options))),
          disconnect() {
            proxy.refuse()
            proxy.cut()
          },
          reconnect() {
            proxy.accept()
          },
        }
      },
      now: () => time.clock.monotonic(),
      skewed: (offsetMs: number) => Promise.resolve(pair(open(skewedBy(offsetMs, time)))),
    }
  },
})

/** Its dedup store, likewise. */
export const postgresDedupBinding = (openDatabase = ownDatabase): DedupBinding => ({
  adapter: 'postgres',
  capabilities,
  async open(scope) {
    const access = await openDatabase(scope)
    const time = await heldTime(scope, access.owner)
    const { storage, open, ...rest } = openStorage(scope, access, time)
    return {
      store: storage.dedup,
      ...rest,
      another: () => Promise.resolve(open().dedup),
      skewed: (offsetMs: number) => Promise.resolve(open(skewedBy(offsetMs, time)).dedup),
    }
  },
})

/** Its queries and pauses, likewise. */
export const postgresOperationsBinding: OperationsBinding = {
  adapter: 'postgres',
  capabilities: {},
  async open(scope) {
    const { storage, pass } = openStorage(scope, await ownDatabase(scope))
    return { ...storage, pass }
  },
}

/** The whole storage, likewise. */
export const postgresBusBinding: BusStorageBinding = {
  adapter: 'postgres',
  capabilities: {
    callersTransactions: true,
    transaction: true,
    partitions: true,
    advanceTime: true,
    redriveAudit: true,
  },
  async open(scope) {
    const { open, ...rest } = openStorage(scope, await ownDatabase(scope))
    return { ...rest, another: () => Promise.resolve(open()) }
  },
}

/** Without an explicit schema, a second service gets its own instead of being refused. */
export const postgresServicesBinding: BusStorageBinding = {
  adapter: 'postgres with a schema per service',
  capabilities: {},
  async open(scope) {
    const { url } = scope.use(await migratedDatabase())
    const open = (): PostgresStorage => scope.use(postgresStorage({ connection: url }))
    return {
      ...openStorage(scope, { owner: url }),
      storage: open(),
      another: () => Promise.resolve(open()),
    }
  },
}
