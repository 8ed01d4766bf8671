import { InvalidOperationError, OptionsError, systemClock } from '@litebus/core'
import {
  optional,
  optionFaults,
  rangeFaults,
  type Partitions,
  type ServiceProfile,
} from '@litebus/core/adapter'
import { portFaults } from '@litebus/core/internal'
import { allEnded } from './all-ended.ts'
import type { BusStorage } from '../plan/bus-options.ts'
import { nameFaults } from '../plan/groups.ts'
import { createDirectory } from './directory.ts'
import { bindLayout } from './layout.ts'
import { singleStorageRule } from '../plan/storage-rule.ts'

/** Options of {@link partitionedStorage}. */
export interface PartitionedStorageOptions<TTransaction> {
  /**
   * The storage of each partition, by name. A name has up to 40 lower-case letters, digits and hyphens, and
   * can never be changed.
   */
  readonly partitions: Readonly<Record<string, BusStorage<TTransaction>>>
  /** The name of the home partition, which stores the cron schedules and the messages without a tenant. */
  readonly home: string
  /** Returns the name of a tenant's partition, or undefined for an unknown tenant. It must be synchronous. */
  readonly partitionOf: (tenantId: string) => string | undefined
  /**
   * What happens to deliveries for a partition that is down. `keepInHome` stores them in the home partition,
   * so that the other tenants keep receiving; their payloads stay there until retention deletes them. `pause`
   * stops receiving for all tenants.
   *
   * @defaultValue `pause`, with a warning
   */
  readonly duringOutage?: 'keepInHome' | 'pause' | undefined
  /**
   * With `keepInHome`, receiving pauses while about this many messages are waiting in the home partition.
   *
   * @defaultValue 100 000
   */
  readonly maxKeptMessages?: number | undefined
}

const outageRules = {
  duringOutage: optional.oneOf(undefined, ['keepInHome', 'pause']),
  maxKeptMessages: optional.integer(undefined, { min: 1 }),
}

/**
 * Several storages as one. Reading one of its ports, such as `inbox`, throws; use those of a store in
 * `partitions` instead.
 */
export interface PartitionedStorage<TTransaction> extends BusStorage<TTransaction> {
  /** The stores, and the mapping of tenants to them. */
  readonly partitions: Partitions<BusStorage<TTransaction>>
  /** Migrates all partitions, and records their names. If one fails, the others are still migrated. */
  readonly schema: { migrate(): Promise<unknown> }
  /** The same partitions, each with the storage of a named service. */
  forService(profile: ServiceProfile): PartitionedStorage<TTransaction>
  /** Closes all partitions. */
  [Symbol.asyncDispose](): Promise<void>
}

/**
 * Puts several storages behind one bus. Each tenant has its messages, jobs, timers and sagas in one of them.
 *
 * @throws OptionsError naming every fault.
 *
 * @example
 * ```ts
 * import { partitionedStorage } from '@litebus/bus'
 * import { postgresStorage } from '@litebus/storage-postgres'
 *
 * const storage = partitionedStorage({
 *   partitions: {
 *     eu: postgresStorage({ connection: process.env.EU_DATABASE_URL }),
 *     us: postgresStorage({ connection: process.env.US_DATABASE_URL }),
 *   },
 *   home: 'eu',
 *   duringOutage: 'keepInHome',
 *   partitionOf: (tenantId) => tenantId.split(':')[0],
 * })
 * ```
 */
export function partitionedStorage<TTransaction>(
  options: PartitionedStorageOptions<TTransaction>,
): PartitionedStorage<TTransaction> {
  const refuse = (faults: readonly string[]): void => {
    if (faults.length > 0) throw new OptionsError('partitionedStorage', faults)
  }
  refuse(
    optionFaults('', options, {
      shape: {
        partitions: 'object',
        home: 'text',
        partitionOf: 'function',
        duringOutage: 'any?',
        maxKeptMessages: 'any?',
      },
    }),
  )
  const { home, partitionOf, duringOutage, maxKeptMessages } = options
  const partitions = {
    stores: new Map(Object.entries(options.partitions)),
    home,
    partitionOf,
    duringOutage,
    maxKeptMessages,
  }
  refuse([...layoutFaults(partitions), ...rangeFaults('', options, outageRules)])
  return storageOf(partitions)
}

function layoutFaults({ stores, home, partitionOf }: Partitions<unknown>): string[] {
  const faults: string[] = []
  const names = new Map<unknown, string>()
  for (const [name, given] of stores) {
    const store = given as Partial<BusStorage<unknown>> | null | undefined
    faults.push(...nameFaults('a partition name', name))
    if (store?.partitions !== undefined || store?.inbox === undefined)
      faults.push(`expected a single storage as partition ${name}, found another value`)
    else if (names.has(store))
      faults.push(
        `expected a storage of its own for partition ${name}, found that of ${String(names.get(store))}`,
      )
    else faults.push(...portFaults(`partition ${name}`, store, singleStorageRule(store)))
    names.set(store, name)
  }
  if (!stores.has(home))
    faults.push(`expected home to be one of the partitions (${[...stores.keys()].join(', ')}), found ${home}`)
  if (partitionOf.constructor.name === 'AsyncFunction')
    faults.push(
      'expected a synchronous partitionOf, found an async function; load the tenants into a Map, and refresh it in the background',
    )
  return faults
}

const portsOfPartition = [
  'inbox',
  'outbox',
  'timers',
  'subscriptions',
  'instances',
  'control',
  'operations',
] as const

/** Builds the storage for partitions that have been validated. */
export function storageOf<TTransaction>(
  partitions: Partitions<BusStorage<TTransaction>>,
): PartitionedStorage<TTransaction> {
  const { stores } = partitions
  const migrate = async (): Promise<void> => {
    const layout = bindLayout(stores, createDirectory(partitions), systemClock)
    await allEnded([...stores].map(([name, { schema }]) => layout.open(name, async () => schema?.migrate())))
  }
  const storage: Omit<PartitionedStorage<TTransaction>, (typeof portsOfPartition)[number]> = {
    partitions,
    lendsTransactions: [...stores.values()].every((store) => store.lendsTransactions !== false),
    schema: { migrate },
    forService: (profile) =>
      storageOf({
        ...partitions,
        stores: new Map([...stores].map(([name, store]) => [name, store.forService(profile)])),
      }),
    async [Symbol.asyncDispose]() {
      await allEnded([...stores.values()].map(async (store) => store[Symbol.asyncDispose]?.()))
    },
  }
  // These members throw, so that code that is unaware of partitions cannot work on only a part of the
  // service. They are not enumerable, so that copying the storage does not throw.
  for (const member of portsOfPartition)
    Object.defineProperty(storage, member, {
      get() {
        throw new InvalidOperationError(
          `expected a single storage to read its ${member}, found a partitioned one; use one of storage.partitions.stores`,
        )
      },
    })
  return storage as PartitionedStorage<TTransaction>
}
