/*
 * The storage for MySQL and MariaDB. It uses plain tables, and keeps its rules in TypeScript.
 *
 * How it locks
 *
 * InnoDB locks index entries, and at REPEATABLE READ also the gaps between them. A queue that locks the rows it scans,
 * or the rows next to those that senders insert, therefore deadlocks with the application. This storage follows five rules:
 *
 * 1. A transaction of the application runs no rule about other rows. It inserts rows, or changes an existing row by its
 *    primary key. It reads no table without a lock, since that would start its snapshot; see `transaction/own-rows.ts`.
 *    If a write has consequences for other rows, it leaves a mark, on which the next lease call acts. For
 *    example, a handler moves its message to the line `ended`, and a later transaction wakes the next message of its key.
 * 2. The store's own transactions are READ COMMITTED, and do not wait. They read candidates without locks, and then
 *    lock them by primary key with SKIP LOCKED or NOWAIT. A transaction that cannot get a lock starts again.
 * 3. What changes often while a row is leased, such as renewals and progress, goes to its side row. The queue row, with
 *    its four indexes, changes only when its state does.
 * 4. Every row ends in one method, `Unit.leave`, which does what triggers would do.
 * 5. Every locking statement names its index, and a DELETE from a table that senders write goes through `deleteFrom`. The optimizer would otherwise
 *    scan a small table, and lock all of it.
 *
 * Senders take no lock on an ordering key. The lease calls and settlements of one key exclude each other with a row of
 * the table `mutex`, which they only try to lock. Whoever does wait takes its locks in this order: cells, idempotency keys
 * by name, messages by id, and then queue rows. The store itself waits only for a cell or an insert, for at most a second,
 * and for cells on at most two connections at a time.
 *
 * Where to read on: `schema/tables.ts` for the tables, `append/write-batch.ts` for sending, `lease/lease.ts` for leasing,
 * `database/unit.ts` for the store's transactions, and `transaction/gate.ts` for those of the application.
 */
import {
  ArgumentError,
  OptionsError,
  type Logger,
  type MessageStore,
  type Telemetry,
  type InboxStore,
} from '@litebus/core'
import {
  adoptLogger,
  shareAbsence,
  type ControlLog,
  type DedupStore,
  type OperationsStore,
  type RedriveAudit,
  type InstanceRegistry,
  type ServiceClaim,
  type ServiceProfile,
  type SubscriptionStore,
  type TimerStore,
} from '@litebus/core/adapter'
import { createKeyedQueue } from '@litebus/core/internal'
import { createRedriveAudit } from './admin/redrive-audit.ts'
import { createDedupStore } from './dedup/dedup-store.ts'
import { openServer, type Server } from './installation.ts'
import { createJobStore } from './jobs/job-store.ts'
import { createOutputStore } from './jobs/output-store.ts'
import { createLimitStore } from './lease/limit-store.ts'
import { createStepStore } from './jobs/step-store.ts'
import { createControlLog } from './operations/control-log.ts'
import { createOperationsStore } from './operations/operations-store.ts'
import { createRerunCopies } from './operations/reruns.ts'
import { resolveMysqlOptions, type MysqlStorageOptions } from './options.ts'
import { isolationOf } from './pool/isolation.ts'
import { createSagaStore } from './sagas/saga-store.ts'
import type { SchemaManager } from './schema/schema-manager.ts'
import { severalWritersRisk } from './schema/server.ts'
import { findServices, type FoundService } from './service/find-services.ts'
import { createInstanceRegistry } from './service/instances.ts'
import { createServiceClaim } from './service/ownership.ts'
import { createSubscriptionStore } from './service/subscriptions.ts'
import { defaultPrefix, namesOf, prefixOfService } from './sql/names.ts'
import { createStore } from './store.ts'
import { advanceTime } from './timers/advance-time.ts'
import { createTimers } from './timers/timer-store.ts'
import type { Library } from './transaction/library.ts'
import { ownLibrary, type MysqlTransaction } from './transaction/own-library.ts'
import { createTransactions, type Transactions } from './transaction/transactions.ts'

/** Inbox and outbox on MySQL or MariaDB. Only this package implements it, so a later version may add members. */
export interface MysqlStorage<TTransaction = MysqlTransaction> extends AsyncDisposable {
  /** Store of the inbox. */
  readonly inbox: InboxStore<TTransaction>
  /** Store of the outbox. */
  readonly outbox: MessageStore<TTransaction>
  /** Deduplication for consumers without an inbox. */
  readonly dedup: DedupStore<TTransaction>
  /** The buses that use these tables. */
  readonly instances: InstanceRegistry
  /** The contracts that each handler group gets. */
  readonly subscriptions: SubscriptionStore
  /** Timers and schedules of the inbox. */
  readonly timers: TimerStore<TTransaction>
  /** Pauses, and changes of limits. */
  readonly control: ControlLog
  /** The queries and actions of `@litebus/operations`. */
  readonly operations: OperationsStore
  /** The audit of redrives and purges. */
  readonly redriveAudit: RedriveAudit
  /** There is no SQL function that sends a message, so a bus refuses the option `fromSql`. */
  readonly sendsFromSql: false
  /** For the test bus: makes all inbox messages and timers due this much earlier. */
  advanceTime(ms: number): Promise<void>
  /** Installs and migrates the tables, and returns the SQL of their migrations for review. */
  readonly schema: SchemaManager
  /** Runs `work` in a transaction: committed when it resolves, rolled back when it throws. */
  transaction<T>(work: (transaction: TTransaction) => Promise<T>): Promise<T>
  /** Runs `work` in a savepoint of a transaction that the storage has opened. For any other, it returns undefined. */
  savepoint<T>(transaction: TTransaction, work: () => Promise<T>): Promise<T> | undefined
  /** Rejects if `isolation` is missing, or `singleWriter` on a cluster with several writers. A bus calls this method. */
  checkStart(): Promise<void>
  /** Rejects if the library that was handed over cannot lend transactions to handlers. A bus calls this method. */
  checkTransactions?(terms: {
    readonly isNeeded: boolean
    readonly workers?: {
      readonly handlers: number
      readonly steps: number
      readonly groups?: { readonly handlers: number; readonly steps: number }
      readonly signal: AbortSignal
    }
  }): Promise<void>
  /** Says so if handlers have held all connections of a pool that was handed over for too long. A bus calls this method. */
  degradedBy?(): string | undefined
  /**
   * Returns the storage of a named service, on the same connections. A bus calls this method. Without an explicit
   * `tablePrefix`, its tables have the prefix `litebus_<service>_`.
   */
  forService(profile: ServiceProfile): MysqlStorage<TTransaction> & { readonly claim: ServiceClaim }
  /** For tools: the server and the database of the tables, as `host:port/database`. */
  readonly address: string
  /** For tools: lists the sets of LiteBus tables in the database, each with a storage on the same connections. */
  installations(): Promise<readonly MysqlInstallation<TTransaction>[]>
  /** Makes a storage without the option `logger` write to that of its bus. A bus calls this method. */
  adoptLogger(logger: Logger): void
  /** Makes the storage open its own connections without spans. A bus that only sends calls this method. */
  adoptTelemetry?(telemetry: Telemetry): void
  /** Closes the connections that the storage has opened. It never closes a pool of the application. Idempotent. */
  close(): Promise<void>
}

/** The tables of one service. Closing its `storage` also closes the storage that has listed it. */
export interface MysqlInstallation<TTransaction = MysqlTransaction> extends FoundService {
  /** The storage on these tables. */
  readonly storage: MysqlStorage<TTransaction>
}

/** The member by which the storage of a library finds what `mysqlStorage` has opened. */
const opened = Symbol.for('@litebus/storage-mysql/server')

/**
 * Builds the storage on MySQL 8.0 or later, or MariaDB 10.11 or later. Connects when it is first used. Its transactions
 * are those of `bus.transaction` and of handlers. To send in the transactions of your own pool or ORM, pass the result to
 * the function for that library, such as `drizzleStorage` from `@litebus/storage-mysql/drizzle`.
 *
 * @throws OptionsError that names every fault of the options.
 *
 * @example
 * ```ts
 * import { mysqlStorage } from '@litebus/storage-mysql'
 *
 * const storage = mysqlStorage({ connection: process.env.MYSQL_URL, isolation: 'read committed' })
 * ```
 */
export function mysqlStorage(options: MysqlStorageOptions): MysqlStorage {
  const server = openServer(resolveMysqlOptions(options))
  const library = ownLibrary(server.connections, server.options.statementTimeoutMs)
  return storageOf(server, createTransactions(library, server))
}

/** Returns a storage on the same tables and connections that takes the transactions of a library. */
export function storageFor<TTransaction extends object>(
  storage: MysqlStorage,
  library: Library<TTransaction>,
): MysqlStorage<TTransaction> {
  const { [opened]: server } = Object(storage) as { readonly [opened]?: Server }
  if (server === undefined)
    throw new ArgumentError(
      'expected the result of mysqlStorage({ connection }) as the first argument, found another value',
    )
  return storageOf(server, createTransactions(library, server))
}

function storageOf<TTransaction>(
  server: Server,
  transactions: Transactions<TTransaction>,
  prefix = server.options.tablePrefix ?? defaultPrefix,
): MysqlStorage<TTransaction> {
  const { options, database } = server
  const { socketPath, host = 'localhost', port = 3306 } = options.config.options
  const installation = server.installation(prefix)
  const timers = createTimers(installation.inbox, transactions)
  const store = createStore('inbox', { server, installation, transactions })
  const output = createOutputStore(installation.inbox)
  // A renewal skips the rows that a write of output has locked. Only the holder of a lease does either, so they take turns here.
  const inTurn = createKeyedQueue()
  const inbox: InboxStore<TTransaction> = {
    ...store,
    renew: async (leases, leaseMs) => inTurn('', () => store.renew(leases, leaseMs)),
    output: { ...output, append: async (batches) => inTurn('', () => output.append(batches)) },
    limits: createLimitStore(installation.inbox),
    ...timers.inbox,
    jobs: createJobStore(installation.inbox, timers.jobs),
    rerunCopies: createRerunCopies(installation.inbox),
    steps: createStepStore(installation.inbox, transactions),
    sagas: createSagaStore(installation.inbox, installation.names.outbox, transactions),
  }
  const outbox = createStore('outbox', { server, installation, transactions })
  const dedup = createDedupStore(installation.inbox, transactions, () => inbox.probe())
  const schema = installation.schema.manager
  shareAbsence(server, [inbox, outbox, dedup, schema])
  const storage: MysqlStorage<TTransaction> = {
    ...{ inbox, outbox, dedup, schema },
    instances: createInstanceRegistry(installation.inbox, options.singleWriter),
    subscriptions: createSubscriptionStore(installation.inbox),
    timers: timers.store,
    sendsFromSql: false,
    control: createControlLog(installation.inbox),
    operations: createOperationsStore(installation),
    redriveAudit: createRedriveAudit(installation.inbox),
    advanceTime: (ms) => advanceTime(installation.inbox, ms),
    transaction: transactions.transaction,
    savepoint: transactions.savepoint,
    async checkStart() {
      isolationOf(options)
      const { cluster } = await installation.schema.inspect(database)
      if (cluster !== undefined)
        throw new OptionsError('mysqlStorage', [
          `expected singleWriter: true on a node of ${cluster}, found it missing: all connections of the service must reach one node, or else ${severalWritersRisk}. Route them to one node, and then set that option`,
        ])
    },
    checkTransactions: transactions.check,
    degradedBy: transactions.degradedBy,
    forService({ service }) {
      const ownPrefix = options.tablePrefix ?? prefixOfService(service)
      const unnamed = options.tablePrefix === undefined ? namesOf(options.schema, defaultPrefix) : undefined
      const claim = createServiceClaim(service, { ...server.installation(ownPrefix), database, unnamed })
      return { ...storageOf(server, transactions, ownPrefix), claim }
    },
    address: `${socketPath ?? `${host}:${String(port)}`}/${options.schema}`,
    installations: async () =>
      (await findServices(database, options.schema)).map((found) => ({
        ...found,
        storage: storageOf(server, transactions, found.tablePrefix),
      })),
    adoptLogger(ofBus) {
      adoptLogger(options.logger, ofBus)
    },
    adoptTelemetry: server.recordedBy,
    close: () => server.close(),
    [Symbol.asyncDispose]: () => server.close(),
  }
  const closeIdleConnections = (): Promise<void> => {
    // The pool `lifeline` keeps its connection, on which another bus may depend if the server is full.
    for (const name of ['own', 'probes', 'lent'] as const) server.connections[name].closeIdle()
    return Promise.resolve()
  }
  return Object.assign(storage, { [opened]: server, closeIdleConnections })
}
