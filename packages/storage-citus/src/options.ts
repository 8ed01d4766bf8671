import { OptionsError, type Clock, type Logger, type Telemetry } from '@litebus/core'
import { adoptableLogger, optional, required, resolveOptions, type OptionShape } from '@litebus/core/adapter'
import type { PostgresConnection } from '@litebus/storage-postgres'
import {
  postgresStorageDefaults as defaults,
  connectionFaults,
  warnOfIgnoredSettings,
} from '@litebus/storage-postgres/internal'

/** The address of a node of the cluster. */
export interface NodeAddress {
  /** A host name or an IP address. */
  readonly host: string
  /** The TCP port. */
  readonly port: number
}

/** Options of {@link citusStorage}. */
export interface CitusStorageOptions {
  /** The coordinator: a URL, or the settings of a `pg` pool. Each partition has a pool with these settings and its worker's address. */
  readonly connection: PostgresConnection | undefined
  /** The number of partitions, from 1 to 64. It cannot be changed later. */
  readonly partitions: number
  /**
   * The schema that records the layout. Those of the partitions have `_p0`, `_p1` and so on appended. At most 50 lower-case
   * letters, digits and underscores.
   * @defaultValue `litebus_<service>`, or `litebus` without a service
   */
  readonly schema?: string
  /**
   * Lets the installation copy the store of `postgresStorage` in `schema` into the partitions, and rename its schema to
   * `<schema>_single`. It has no effect afterwards.
   * @defaultValue false
   */
  readonly takeOver?: boolean
  /** Maps the address of a worker in `pg_dist_node` to the one at which this process reaches it. @defaultValue the same address */
  readonly workerAddress?: (listed: NodeAddress) => NodeAddress
  /** As in `partitionedStorage`. Home is the first partition. @defaultValue `pause`, with a warning */
  readonly duringOutage?: 'keepInHome' | 'pause'
  /** As in `partitionedStorage`. @defaultValue 100 000 */
  readonly maxKeptMessages?: number
  /** As in `postgresStorage`, for each partition. @defaultValue no limit */
  readonly maxPendingRows?: number
  /** As in `postgresStorage`. @defaultValue 10 000 */
  readonly ownerTimeoutMs?: number
  /** As in `postgresStorage`. It includes the wait for a move to finish. @defaultValue 10 000 */
  readonly connectTimeoutMs?: number
  /** As in `postgresStorage`. @defaultValue 10 000 */
  readonly statementTimeoutMs?: number
  /** As in `postgresStorage`. @defaultValue 600 000 */
  readonly maintenanceTimeoutMs?: number
  /** Logs moves and unreachable workers, and what `postgresStorage` logs. @defaultValue the logger of the bus, or else the console */
  readonly logger?: Logger
  /** As in `postgresStorage`. @defaultValue the telemetry of the first processor that has one */
  readonly telemetry?: Telemetry
  /** As in `postgresStorage`. @defaultValue the system clock */
  readonly clock?: Clock
}

type Optional = 'schema' | 'workerAddress' | 'maxPendingRows' | 'duringOutage' | 'maxKeptMessages'

/** Options with their defaults. */
export type ResolvedOptions = Required<Omit<CitusStorageOptions, Optional>> &
  Pick<CitusStorageOptions, Optional>

const shape: OptionShape<CitusStorageOptions> = {
  connection: optional.any(undefined),
  partitions: required.integer({ min: 1, max: 64 }),
  schema: optional.that(
    optional.any(undefined),
    (value: unknown) => typeof value === 'string' && /^[a-z_][a-z\d_]{0,49}$/.test(value),
    'to be at most 50 lower-case letters, digits and underscores, found another value',
  ),
  takeOver: optional.kind('boolean?', false),
  workerAddress: 'function?',
  duringOutage: 'any?',
  maxKeptMessages: 'any?',
  maxPendingRows: optional.integer(undefined, { min: 1 }),
  ownerTimeoutMs: optional.duration(defaults.ownerTimeoutMs, { min: 1000 }),
  connectTimeoutMs: optional.duration(defaults.connectTimeoutMs, { min: 1 }),
  statementTimeoutMs: optional.duration(defaults.statementTimeoutMs, { min: 1 }),
  maintenanceTimeoutMs: optional.duration(defaults.maintenanceTimeoutMs, { min: 1 }),
  logger: optional.logger,
  telemetry: optional.telemetry,
  clock: optional.clock,
}

/** Fills in the defaults and reports every fault at once. */
export function resolveCitusOptions(given: CitusStorageOptions): ResolvedOptions {
  const { options, checks } = resolveOptions<CitusStorageOptions, Optional>('citusStorage', given, { shape })
  checks.faults.push(...connectionFaults('connection', options.connection))
  if (checks.faults.length > 0) throw new OptionsError('citusStorage', checks.faults)
  const logger = adoptableLogger(given.logger)
  warnOfIgnoredSettings(options.connection, logger)
  return { ...options, logger }
}
