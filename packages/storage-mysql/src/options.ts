import { OptionsError, type Logger } from '@litebus/core'
import { adoptableLogger, optional, resolveOptions, type OptionShape } from '@litebus/core/adapter'
import { isStorableText, suspectPatienceRule } from '@litebus/core/internal'
import {
  connectionConfigOf,
  warnOfSettings,
  type ConnectionConfig,
  type MysqlConnection,
} from './pool/connection-config.ts'
import { longestPrefix } from './sql/names.ts'

/** Options of {@link mysqlStorage}. */
export interface MysqlStorageOptions {
  /**
   * A connection string, or the options of a `mysql2` pool. Its `connectionLimit`, by default 10, limits the
   * transactions of handlers and of `bus.transaction`. The storage holds up to eight further connections.
   */
  readonly connection: MysqlConnection | undefined
  /** The database for the tables of LiteBus. It has to exist. @defaultValue the database of `connection` */
  readonly schema?: string
  /**
   * Prefix of every table name: 1 to 50 lower-case letters, digits and underscores.
   * @defaultValue `litebus_<service>_`, or `litebus_` for a bus without a service name
   */
  readonly tablePrefix?: string
  /**
   * The isolation level of the transactions that LiteBus opens for handlers, steps and `bus.transaction`, also with a pool
   * or ORM. At `'read committed'`, as on PostgreSQL, `FOR UPDATE` on a missing row locks nothing. At `'repeatable read'`, a
   * handler can miss what was committed while it waited for a lock. A bus does not start without this option.
   * @defaultValue none
   */
  readonly isolation?: 'read committed' | 'repeatable read'
  /**
   * The number of connections in the pool or ORM that you hand over. If transactional handlers and steps could exceed it,
   * they leave one connection to your requests.
   * @defaultValue the size that the library reports
   */
  readonly poolSize?: number
  /**
   * How long this process may be disconnected before others take over its messages, in milliseconds; at least 1000. It
   * aborts its handlers after 60 to 80 % of this time without contact to the database. Leases still expire after
   * `leaseMs`.
   * @defaultValue 10 000
   */
  readonly ownerTimeoutMs?: number
  /**
   * Maximum continuous time that other messages wait for suspects (messages that may have crashed a process), in
   * milliseconds; they then get an equal time without suspects.
   * @defaultValue 5000
   */
  readonly suspectPatienceMs?: number
  /**
   * Whether a transaction of this process leases the message that it sends, if an idle worker or relay of this process can
   * start it at once. Set it only in a process that calls `stop`, because its last message would otherwise lose an attempt,
   * and wait for `ownerTimeoutMs`.
   * @defaultValue false
   */
  readonly leaseOnWrite?: boolean
  /**
   * How often an instance with free slots looks for the commits of other processes, in milliseconds; at least 10.
   * @defaultValue 100
   */
  readonly idlePollMs?: number
  /** Timeout for getting a connection, in milliseconds. @defaultValue 10 000 */
  readonly connectTimeoutMs?: number
  /**
   * Timeout for each of the store's own statements, in milliseconds. On timeout the call fails with `STORE_UNAVAILABLE`,
   * and the statement is ended on the server unless it is committing. It does not apply to callers' transactions, or to
   * statements that handlers run in theirs.
   * @defaultValue 10 000
   */
  readonly statementTimeoutMs?: number
  /**
   * Like `statementTimeoutMs`, for administrative statements: schema, queries, counts, requeue, purge and retention.
   * @defaultValue 600 000
   */
  readonly maintenanceTimeoutMs?: number
  /**
   * Declares that all connections of the service reach the same node of a cluster with several writers, such as Galera. On
   * such a cluster, a bus does not start without it, since keys could lose their order.
   * @defaultValue false
   */
  readonly singleWriter?: boolean
  /** Logs unsafe settings and dropped messages. @defaultValue the logger of the bus, or else the console */
  readonly logger?: Logger
}

/** The options whose defaults are not known before the storage is used. */
type Unset = 'tablePrefix' | 'isolation' | 'poolSize'

/** Options with their defaults. */
export interface ResolvedOptions extends Required<Omit<MysqlStorageOptions, 'connection' | Unset>> {
  readonly config: ConnectionConfig
  readonly tablePrefix: string | undefined
  readonly isolation: MysqlStorageOptions['isolation']
  readonly poolSize: number | undefined
}

const prefixPattern = new RegExp(`^[a-z0-9_]{1,${String(longestPrefix)}}$`, 'u')

const shape: OptionShape<MysqlStorageOptions> = {
  connection: optional.any(undefined),
  schema: optional.any(undefined),
  tablePrefix: optional.that(
    optional.any(undefined),
    (prefix: unknown) => typeof prefix === 'string' && prefixPattern.test(prefix),
    `of 1 to ${String(longestPrefix)} lower-case letters, digits and underscores`,
  ),
  isolation: optional.oneOf(undefined, ['read committed', 'repeatable read']),
  poolSize: optional.integer(undefined, { min: 1 }),
  ownerTimeoutMs: optional.duration(10_000, { min: 1000 }),
  suspectPatienceMs: suspectPatienceRule,
  leaseOnWrite: optional.kind('boolean?', false),
  idlePollMs: optional.duration(100, { min: 10 }),
  connectTimeoutMs: optional.duration(10_000, { min: 1 }),
  statementTimeoutMs: optional.duration(10_000, { min: 1 }),
  maintenanceTimeoutMs: optional.duration(600_000, { min: 1 }),
  singleWriter: optional.kind('boolean?', false),
  logger: optional.logger,
}

/** Fills in the defaults and reports every fault at once. */
export function resolveMysqlOptions(given: MysqlStorageOptions): ResolvedOptions {
  const { options, checks } = resolveOptions<MysqlStorageOptions, 'schema' | Unset>('mysqlStorage', given, {
    shape,
  })
  const { connection, tablePrefix, isolation, poolSize, ...rest } = options
  const config = connectionConfigOf(connection)
  if (typeof config === 'string') throw new OptionsError('mysqlStorage', [...checks.faults, config])
  const schema: unknown = options.schema ?? config.options.database
  if (typeof schema !== 'string' || !/^.{1,64}$/u.test(schema) || !isStorableText(schema))
    throw new OptionsError('mysqlStorage', [
      ...checks.faults,
      `expected the name of a database in connection or in schema, found ${schema === undefined ? 'none' : 'an invalid one'}`,
    ])
  if (checks.faults.length > 0) throw new OptionsError('mysqlStorage', checks.faults)
  const logger = adoptableLogger(given.logger)
  warnOfSettings(config, logger)
  return { ...rest, config, schema, tablePrefix, isolation, poolSize, logger }
}
