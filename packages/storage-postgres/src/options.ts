import { OptionsError, type Clock, type Logger, type Telemetry } from '@litebus/core'
import {
  isolateLogger,
  isolateTelemetry,
  optional,
  resolveOptions,
  type OptionShape,
} from '@litebus/core/adapter'
import { connectionFault, type PostgresConnection } from './connection.ts'
import type { PostgresPool } from './database/postgres-client.ts'
import { identifierFault } from './schema/names.ts'

/** Options of {@link postgresStorage}. */
export interface PostgresStorageOptions {
  /** The application's own pool; it stays the application's to end. Either this or `connection`. */
  readonly pool?: PostgresPool
  /** Where to connect with a pool of the storage's own, ended by `close`. Either this or `pool`. */
  readonly connection?: PostgresConnection | undefined
  /** Schema that holds everything. @defaultValue 'litebus' */
  readonly schema?: string
  /** Put in front of every table name, at most 30 bytes. @defaultValue '' */
  readonly tablePrefix?: string
  /**
   * Rows that may wait on one axis before writes are refused with `STORE_UNAVAILABLE`, until others have ended. Counted at
   * most once a second, so concurrent writers may overshoot. @defaultValue no limit
   */
  readonly maxPendingRows?: number
  /**
   * Connection that listens for notifications, and shows others that this process lives; it must not go through a pooler in
   * transaction mode. `false`: work is found by polling only, and the leases of a killed process run out. @defaultValue the connection, or that of the pool
   */
  readonly listen?: PostgresConnection | false
  /**
   * Longest continuous time that other messages wait for suspects, in milliseconds; they then get an equal time without
   * suspects. A suspect waits half of it for held messages to finish, then runs alongside them. @defaultValue 5000
   */
  readonly suspectPatienceMs?: number
  /** Longest wait for a connection of the pool, in milliseconds. @defaultValue 10 000 */
  readonly connectTimeoutMs?: number
  /**
   * Longest wait for the answer to one statement of the store's own, in milliseconds. A connection that does not answer
   * is closed, and the call fails with `STORE_UNAVAILABLE`. Transactions of callers and what handlers do in theirs are
   * not bounded by it. @defaultValue 10 000
   */
  readonly statementTimeoutMs?: number
  /**
   * The same for statements of operators: schema, queries, counts, requeue, purge and retention. @defaultValue 600 000
   */
  readonly maintenanceTimeoutMs?: number
  /** Where state changes of the work signal are logged, and what is dropped. @defaultValue warnings and errors go to the console */
  readonly logger?: Logger
  /** Where it is counted what is dropped. @defaultValue that of the first processor that has one */
  readonly telemetry?: Telemetry
  /** Clock for waits and local deadlines; leases are decided by the clock of the database. @defaultValue the machine's */
  readonly clock?: Clock
}

/** Options with their defaults. */
export type ResolvedOptions = Required<Omit<PostgresStorageOptions, Optional>> &
  Pick<PostgresStorageOptions, Optional>

/** Options without a default. */
type Optional = 'pool' | 'connection' | 'maxPendingRows' | 'listen'

const shape: OptionShape<PostgresStorageOptions> = {
  pool: { members: ['connect'], optional: true },
  connection: 'any?',
  schema: optional.any('litebus'),
  tablePrefix: optional.any(''),
  maxPendingRows: optional.integer(undefined, { min: 1 }),
  listen: 'any?',
  suspectPatienceMs: optional.duration(5000),
  connectTimeoutMs: optional.duration(10_000, { min: 1 }),
  statementTimeoutMs: optional.duration(10_000, { min: 1 }),
  maintenanceTimeoutMs: optional.duration(600_000, { min: 1 }),
  logger: optional.logger,
  telemetry: optional.telemetry,
  clock: optional.clock,
}

/** Fills in the defaults and reports every fault at once. */
export function resolvePostgresOptions(given: PostgresStorageOptions): ResolvedOptions {
  const { options: resolved, checks } = resolveOptions<PostgresStorageOptions, Optional>(
    'postgresStorage',
    given,
    { shape },
  )
  checks.that(
    (resolved.pool === undefined) !== (resolved.connection === undefined),
    'expected either pool or connection, found ' + (resolved.pool === undefined ? 'neither' : 'both'),
  )
  for (const [name, connection] of Object.entries({
    connection: resolved.connection,
    listen: resolved.listen,
  })) {
    const fault =
      connection === undefined || connection === false ? undefined : connectionFault(name, connection)
    if (fault !== undefined) checks.that(false, fault)
  }
  checks.text('schema', resolved.schema)
  const schemaFault = identifierFault('schema', resolved.schema, 63)
  const prefixFault = identifierFault('tablePrefix', resolved.tablePrefix, 30)
  for (const fault of [schemaFault, prefixFault]) if (fault !== undefined) checks.that(false, fault)
  if (checks.faults.length > 0) throw new OptionsError('postgresStorage', checks.faults)
  return {
    ...resolved,
    logger: isolateLogger(resolved.logger),
    telemetry: isolateTelemetry(resolved.telemetry),
  }
}
