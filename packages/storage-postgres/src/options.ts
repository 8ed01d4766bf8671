import { OptionsError, type Clock, type Logger, type Telemetry } from '@litebus/core'
import {
  adoptableLogger,
  defaultsOf,
  isolateTelemetry,
  optional,
  resolveOptions,
  type DefaultedRule,
  type OptionShape,
} from '@litebus/core/adapter'
import { suspectPatienceRule } from '@litebus/core/internal'
import { connectionOf, type PostgresConnection } from './pool/connection-config.ts'
import { connectionFaults, settingFaults, warnOfIgnoredSettings } from './pool/ignored-settings.ts'
import { identifierFault } from './sql/names.ts'
import type { PostgresPool } from './sql/postgres-client.ts'

/** Options of {@link postgresStorage}. */
export interface PostgresStorageOptions {
  /** The application's own pool; the storage never ends it. Pass either this or `connection`. */
  readonly pool?: PostgresPool
  /** Connection settings for a pool that the storage creates, and ends on `close`. Pass either this or `pool`. */
  readonly connection?: PostgresConnection | undefined
  /**
   * The database schema for all LiteBus objects.
   * @defaultValue `litebus_<service>` in a bus with the option `service`, unless you set `tablePrefix`; otherwise 'litebus'
   */
  readonly schema?: string
  /** Prefix of every table name, at most 30 bytes. @defaultValue '' */
  readonly tablePrefix?: string
  /**
   * Maximum pending rows in the inbox, and likewise in the outbox. Further writes fail with `STORE_UNAVAILABLE` until
   * some rows have finished. Rows are counted at most once a second, so concurrent writers may overshoot.
   * @defaultValue no limit
   */
  readonly maxPendingRows?: number
  /**
   * The connection that listens for notifications and signals to other processes that this one is alive. It must not go
   * through a pooler in transaction mode. With `false`, work is found only by polling, and the leases of a killed
   * process are not freed until they expire.
   * @defaultValue `connection`, or the connection settings of `pool`
   */
  readonly listen?: PostgresConnection | false
  /**
   * Whether an idle worker or relay leases a new message without a poll, if possible in the transaction that writes it.
   * Set it to `false` in a process that may exit without `stop`, whose last message would otherwise lose an attempt and
   * wait for `ownerTimeoutMs`. Each message then costs a poll.
   * @defaultValue true
   */
  readonly leaseOnWrite?: boolean
  /**
   * How long this process may be disconnected before others take over its messages, in milliseconds; at least 1000. It
   * aborts its handlers after 70 to 90 % of this time without contact to the database. A higher value lets handlers
   * outlast longer outages, and delays recovery from a crash. Leases still expire after `leaseMs`.
   * @defaultValue 10 000
   */
  readonly ownerTimeoutMs?: number
  /**
   * Maximum continuous time that other messages wait for suspects (messages that may have crashed a process), in
   * milliseconds; they then get an equal time without suspects. A suspect waits up to half of this time for held
   * messages to finish, then runs alongside them.
   * @defaultValue 5000
   */
  readonly suspectPatienceMs?: number
  /** Timeout for getting a connection from the pool, in milliseconds. @defaultValue 10 000 */
  readonly connectTimeoutMs?: number
  /**
   * Timeout for each of the store's own statements, in milliseconds. On timeout the statement is cancelled, which may
   * take two seconds more, the connection is closed, and the call fails with `STORE_UNAVAILABLE`. It does not apply to
   * callers' transactions, or to statements that handlers run in theirs.
   * @defaultValue 10 000
   */
  readonly statementTimeoutMs?: number
  /**
   * Like `statementTimeoutMs`, for administrative statements: schema, queries, counts, requeue, purge and retention.
   * @defaultValue 600 000
   */
  readonly maintenanceTimeoutMs?: number
  /**
   * Logs state changes of the notification listener, and dropped messages.
   * @defaultValue the logger of the bus, or else the console
   */
  readonly logger?: Logger
  /** Counts dropped messages. @defaultValue the telemetry of the first processor that has one */
  readonly telemetry?: Telemetry
  /** Time source for waits and local deadlines; leases use the database's clock. @defaultValue the system clock */
  readonly clock?: Clock
}

/** Options with their defaults. */
export type ResolvedOptions = Required<Omit<PostgresStorageOptions, Optional>> &
  Pick<PostgresStorageOptions, Optional>

/** Options without a default. */
type Optional = 'pool' | 'connection' | 'maxPendingRows' | 'listen' | 'leaseOnWrite'

function identifier(rule: DefaultedRule, maxBytes: number): DefaultedRule {
  return optional.checked(rule, (checks, name, value: string) => {
    const fault = identifierFault(name, value, maxBytes)
    if (fault !== undefined) checks.faults.push(fault)
  })
}

const connectionRule = optional.checked(optional.any(undefined), (checks, name, connection: unknown) => {
  if (connection !== false || name !== 'listen') checks.faults.push(...connectionFaults(name, connection))
})

const shape: OptionShape<PostgresStorageOptions> = {
  pool: { members: ['connect'], optional: true },
  connection: connectionRule,
  schema: optional.nullable(identifier(optional.text('litebus'), 63)),
  tablePrefix: optional.nullable(identifier(optional.any(''), 30)),
  maxPendingRows: optional.integer(undefined, { min: 1 }),
  listen: optional.nullable(connectionRule),
  leaseOnWrite: 'boolean?',
  ownerTimeoutMs: optional.nullable(optional.duration(10_000, { min: 1000 })),
  suspectPatienceMs: suspectPatienceRule,
  connectTimeoutMs: optional.nullable(optional.duration(10_000, { min: 1 })),
  statementTimeoutMs: optional.nullable(optional.duration(10_000, { min: 1 })),
  maintenanceTimeoutMs: optional.nullable(optional.duration(600_000, { min: 1 })),
  logger: optional.logger,
  telemetry: optional.telemetry,
  clock: optional.clock,
}

/** Defaults of `PostgresStorageOptions`. */
export const postgresStorageDefaults = defaultsOf(shape) as Required<
  Omit<PostgresStorageOptions, 'pool' | 'connection' | 'maxPendingRows' | 'listen' | 'leaseOnWrite'>
>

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
  const { pool, connection = pool && connectionOf(pool), listen } = resolved
  if (resolved.connection === undefined) checks.faults.push(...settingFaults('pool', connection ?? {}))
  if (checks.faults.length > 0) throw new OptionsError('postgresStorage', checks.faults)
  const logger = adoptableLogger(given.logger)
  for (const one of new Set([connection, listen])) if (one !== false) warnOfIgnoredSettings(one, logger)
  return {
    ...resolved,
    logger,
    telemetry: isolateTelemetry(resolved.telemetry),
  }
}
