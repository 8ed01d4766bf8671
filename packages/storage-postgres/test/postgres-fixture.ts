import { randomBytes } from 'node:crypto'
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
import { postgres } from '../../../integration-tests/support/services/index.ts'
import { startTcpProxy } from '../../../integration-tests/support/services/tcp-proxy.ts'
import { postgresStorage, type PostgresStorage, type PostgresTransaction } from '../src/index.ts'

const service = await postgres()
const database = await service.createDatabase()

/** The database of this test file; it ends with the test command. */
export function databaseUrl(): string {
  return database.url
}

/** A schema name that nobody else has. */
export function freshSchema(): string {
  return `litebus_test_${randomBytes(6).toString('hex')}`
}

/** Drops a schema. */
export async function dropSchema(schema: string, url: string = databaseUrl()): Promise<void> {
  const client = new pg.Client({ connectionString: url })
  await client.connect()
  await client.query(`drop schema if exists "${schema}" cascade`)
  await client.end()
}

/** What both suites need from a storage besides its stores. */
interface Opened {
  readonly schema: string
  readonly storage: Required<PostgresStorage>
  /** Another storage on the same schema, by the clock of another machine if one is given. */
  readonly open: (clock?: Clock) => PostgresStorage
  readonly begin: () => Promise<CallersTransaction<PostgresTransaction>>
  readonly withoutTransaction: () => Promise<PostgresTransaction>
  readonly pass: (ms: number) => Promise<void>
}

const capabilities = { callersTransactions: true, separateClock: true }

/** The connections of the storage and the application, and of the schema's owner. */
export interface Access {
  /** The connection of the owner, who migrates; also used for notifications. */
  readonly owner: string
  /** The connection of the workers. @defaultValue the same */
  readonly worker?: string
  /** Grants a worker access to the owner's objects. */
  readonly grant?: (client: pg.Client, schema: string) => Promise<unknown>
}

async function openSchema(scope: Scope, { owner, worker = owner, grant }: Access): Promise<Opened> {
  const schema = freshSchema()
  scope.defer(() => dropSchema(schema, owner))
  const admin = new pg.Client({ connectionString: owner })
  await admin.connect()
  await using installer = postgresStorage({ connection: owner, schema, listen: false })
  await installer.schema.migrate()
  await grant?.(admin, schema)
  await admin.end()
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
  const open = (clock: Clock = systemClock): Required<PostgresStorage> =>
    scope.use(postgresStorage({ connection: worker, listen: owner, schema, clock, telemetry }))
  const storage = open()
  const callers = new pg.Pool({ connectionString: worker, max: 12 })
  scope.defer(() => callers.end())
  return {
    schema,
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
    pass: (ms: number) => new Promise((resolve) => setTimeout(resolve, ms)),
  }
}

/** A clock that is off by this much. */
function skewedBy(offsetMs: number): Clock {
  return { ...systemClock, now: () => systemClock.now() + offsetMs }
}

/** The PostgreSQL store, in a fresh schema per fixture. */
export const postgresBinding = (
  adapter: string,
  accessOf: () => Access = () => ({ owner: databaseUrl() }),
): StoreBinding => ({
  adapter,
  capabilities: {
    ...capabilities,
    earlyTakeover: true,
    byteLimit: true,
    groups: true,
    batchCompletion: true,
    groupLimits: true,
    priority: true,
    tenantLimits: true,
    fairTenants: true,
    handles: true,
    oldestFirst: true,
    unblockedAge: true,
    deadLetterSearch: true,
  },
  async open(scope) {
    const { schema, storage, open, ...rest } = await openSchema(scope, accessOf())
    const pair = ({ inbox, outbox }: PostgresStorage): StorePair => ({ inbox, outbox })
    return {
      ...pair(storage),
      ...rest,
      another: () => Promise.resolve(pair(open())),
      async disconnectable() {
        const { hostname, port, href } = new URL(accessOf().owner)
        const proxy = scope.use(await startTcpProxy({ host: hostname, port: Number(port || 5432) }))
        const options = {
          connection: proxy.through(href),
          schema,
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
      now: () => performance.now(),
      skewed: (offsetMs: number) => Promise.resolve(pair(open(skewedBy(offsetMs)))),
    }
  },
})

/** Its dedup store, likewise. */
export const postgresDedupBinding = (
  accessOf: () => Access = () => ({ owner: databaseUrl() }),
): DedupBinding => ({
  adapter: 'postgres',
  capabilities,
  async open(scope) {
    const { storage, open, ...rest } = await openSchema(scope, accessOf())
    return {
      store: storage.dedup,
      ...rest,
      another: () => Promise.resolve(open().dedup),
      skewed: (offsetMs: number) => Promise.resolve(open(skewedBy(offsetMs)).dedup),
    }
  },
})

/** Its queries and pauses, likewise. */
export const postgresOperationsBinding: OperationsBinding = {
  adapter: 'postgres',
  capabilities: { replays: true },
  async open(scope) {
    const { storage, pass } = await openSchema(scope, { owner: databaseUrl() })
    return { ...storage, pass }
  },
}

/** The whole storage, likewise. */
export const postgresBusBinding: BusStorageBinding = {
  adapter: 'postgres',
  capabilities: {
    callersTransactions: true,
    transaction: true,
    savepoint: true,
    completeIn: true,
    ownsTransaction: true,
    batchCompletion: true,
    forward: true,
    groupRetention: true,
    forService: true,
    instances: true,
    subscriptions: true,
    lineages: true,
    jobs: true,
    sagas: true,
    streamNotes: true,
    timers: true,
    startTimers: true,
    timerCalls: true,
    countTimers: true,
    pruneTimers: true,
    timerRules: true,
    advanceTime: true,
    redriveAudit: true,
    redriveOutcomes: true,
  },
  async open(scope) {
    const { open, ...rest } = await openSchema(scope, { owner: databaseUrl() })
    return { ...rest, another: () => Promise.resolve(open()) }
  },
}

/** Without an explicit schema, a second service gets its own instead of being refused. */
export const postgresServicesBinding: BusStorageBinding = {
  adapter: 'postgres with a schema per service',
  capabilities: { forService: true },
  async open(scope) {
    const { url } = scope.use(await service.createDatabase())
    const open = (): PostgresStorage => scope.use(postgresStorage({ connection: url }))
    return {
      ...(await openSchema(scope, { owner: url })),
      storage: open(),
      another: () => Promise.resolve(open()),
    }
  },
}
