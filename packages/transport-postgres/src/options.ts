import { OptionsError, type Clock, type Logger, type Telemetry } from '@litebus/core'
import {
  defaultsOf,
  adoptableLogger,
  optional,
  resolveOptions,
  type OptionShape,
} from '@litebus/core/adapter'
import type { PostgresConnection, PostgresPool } from '@litebus/storage-postgres'
import { connectionFaults } from '@litebus/storage-postgres/internal'

/** Options of {@link postgresTransport}. All services must name the same database and schema. */
export interface PostgresTransportOptions {
  /** The application's own pool; the transport never ends it. Pass either this or `connection`. */
  readonly pool?: PostgresPool
  /** Settings for a pool that the transport creates, of two connections unless they set `max`. Pass either this or `pool`. */
  readonly connection?: PostgresConnection | undefined
  /** The database schema with the queues. @defaultValue 'litebus-transport' */
  readonly schema?: string
  /**
   * The connection on which a reader gets notifications. It must not go through a pooler in transaction mode. With `false`,
   * messages wait up to `pollMs`, and those of a killed process up to `leaseMs`.
   * @defaultValue `connection`, or the connection settings of `pool`
   */
  readonly listen?: PostgresConnection | false
  /** How long a delivery stays with a reader that has stopped renewing it, in milliseconds. @defaultValue 30 000 */
  readonly leaseMs?: number
  /** How long this process may be disconnected before others take over its deliveries, in milliseconds. @defaultValue 10 000 */
  readonly ownerTimeoutMs?: number
  /** The longest time between two polls of an idle reader, in milliseconds. @defaultValue 1000 */
  readonly pollMs?: number
  /** Timeout for getting a connection, for each statement, and for a publish, in milliseconds. @defaultValue 10 000 */
  readonly timeoutMs?: number
  /** Maximum size of a message with its headers, in bytes. @defaultValue 16 MiB */
  readonly maxMessageBytes?: number
  /** How long a message may wait in a queue without a reader before its senders warn, in milliseconds. @defaultValue 900 000 */
  readonly unreadWarningMs?: number
  /** Where log lines go. @defaultValue the logger of the bus, or else the console */
  readonly logger?: Logger
  /** That of the bus, so that an instrumentation of `pg` records no polls. @defaultValue none */
  readonly telemetry?: Telemetry
  /** Time source for waits and local deadlines; leases use the database's clock. @defaultValue the system clock */
  readonly clock?: Clock
}

/** Options without a default. */
type Optional = 'pool' | 'connection' | 'listen'

/** Options with their defaults. */
export type ResolvedOptions = Required<Omit<PostgresTransportOptions, Optional>> &
  Pick<PostgresTransportOptions, Optional>

const connectionRule = optional.checked(optional.any(undefined), (checks, name, connection: unknown) => {
  if (connection !== false || name !== 'listen') checks.faults.push(...connectionFaults(name, connection))
})

const shape: OptionShape<PostgresTransportOptions> = {
  pool: { members: ['connect'], optional: true },
  connection: connectionRule,
  schema: optional.text('litebus-transport'),
  listen: connectionRule,
  leaseMs: optional.duration(30_000, { min: 1000 }),
  ownerTimeoutMs: optional.duration(10_000, { min: 1000 }),
  pollMs: optional.duration(1000, { min: 1 }),
  timeoutMs: optional.duration(10_000, { min: 1 }),
  maxMessageBytes: optional.integer(16 * 2 ** 20, { min: 1, max: 64 * 2 ** 20 }),
  unreadWarningMs: optional.duration(900_000),
  logger: optional.logger,
  telemetry: optional.telemetry,
  clock: optional.clock,
}

/** Defaults of {@link PostgresTransportOptions}. */
export const postgresTransportDefaults = defaultsOf(shape) as Required<
  Omit<PostgresTransportOptions, 'pool' | 'connection' | 'listen'>
>

/** Fills in the defaults and reports every fault at once. */
export function resolveTransportOptions(given: PostgresTransportOptions): ResolvedOptions {
  const { options, checks } = resolveOptions<PostgresTransportOptions, Optional>('postgresTransport', given, {
    shape,
  })
  checks.that(
    (options.pool === undefined) !== (options.connection === undefined),
    `expected either pool or connection, found ${options.pool === undefined ? 'neither' : 'both'}`,
  )
  checks.that(
    typeof options.connection !== 'string' ||
      !/^\W*(?:jdbc:)?(?:mysql|mariadb):\/\//iu.test(options.connection),
    'expected a PostgreSQL database in connection, found a MySQL URL; there is no transport through MySQL, so use a broker such as RabbitMQ',
  )
  if (checks.faults.length > 0) throw new OptionsError('postgresTransport', checks.faults)
  return { ...options, logger: adoptableLogger(given.logger) }
}
