import { AsyncLocalStorage } from 'node:async_hooks'
import { OptionsError, silentLogger, type Logger, type Telemetry } from '@litebus/core'
import { isolateTelemetry, type Partitions, withTimeoutOr } from '@litebus/core/adapter'
import { isolateLogger } from '@litebus/core/internal'
import type { BusStorage, ResolvedBusOptions } from '../plan/bus-options.ts'
import type { BusPlan } from '../plan/plan.ts'
import { planStore } from '../runtime/runtime.ts'
import { patienceMs } from './availability.ts'
import { createDirectory, entryOf, type Directory } from './directory.ts'
import { bindLayout, type Layout } from './layout.ts'
import { createPartitionTransactions, type PartitionTransactions } from './partition-transactions.ts'
import { storageOf } from './partitioned-storage.ts'

/** What follows from the options of a bus on several stores. */
export interface PartitionPlan<TTransaction> {
  /** By partition, home first. They share their topology and their transactions. */
  readonly plans: ReadonlyMap<string, BusPlan<TTransaction>>
  /** The service's own stores, as `bus.storage`. */
  readonly storage: BusStorage<TTransaction>
  readonly directory: Directory
  readonly layout: Layout
  readonly transactions: PartitionTransactions<TTransaction>
  /** The partition of the running handler. */
  readonly handling: AsyncLocalStorage<string>
}

/**
 * Plans each partition like a bus on its store alone.
 *
 * @throws OptionsError naming every fault.
 */
export function planPartitions<TTransaction>(
  options: ResolvedBusOptions<TTransaction>,
  partitions: Partitions<BusStorage<TTransaction>>,
): PartitionPlan<TTransaction> {
  const faults = limitFaults(options)
  if (faults.length > 0) throw new OptionsError('bus', faults)
  const { home, stores } = partitions
  const directory = createDirectory(partitions)
  const handling = new AsyncLocalStorage<string>()
  const plans = new Map<string, BusPlan<TTransaction>>()
  const followMove: Layout['followMove'] = (tenantId) => layout.followMove(tenantId)
  const transactions = createPartitionTransactions(options, { plans, directory, handling, followMove })
  for (const name of new Set([home, ...stores.keys()])) {
    const own = {
      ...options,
      storage: entryOf(stores, name),
      schedules: name === home ? options.schedules : [],
      logger: loggerOf(name, options.logger),
      ...(options.telemetry && { telemetry: telemetryOf(name, options.telemetry) }),
    }
    const plan = planStore(own, { partition: name, transactions, topology: plans.get(home)?.topology })
    const open = (migrate: boolean): Promise<void> => layout.open(name, () => plan.storage.open(migrate))
    const openToRead = (): Promise<void> => plan.storage.openToRead().then(() => layout.verify(name))
    const answers = (ifRefused = false): Promise<boolean> =>
      withTimeoutOr(
        plan.storage.inbox.probe().then(
          () => true,
          () => ifRefused,
        ),
        { clock: options.clock, limitMs: patienceMs },
        false,
      )
    // One that answers may have requests from SQL.
    const isVacantAndDown = async (): Promise<boolean> =>
      layout.isVacant(name) && !(layout.isOpen(name) && (await answers()))
    const isVacantAndSilent = async (): Promise<boolean> => layout.isVacant(name) && !(await answers(true))
    plans.set(name, {
      ...plan,
      isVacantAndDown,
      isVacantAndSilent,
      storage: { ...plan.storage, open, openToRead },
    })
  }
  const ofService = new Map([...plans].map(([name, { storage }]) => [name, storage.given]))
  const layout = bindLayout(ofService, directory, options.clock)
  const storage = storageOf({ ...partitions, stores: ofService })
  const receives =
    options.transport !== undefined && !options.sendOnly && entryOf(plans, home).handled.length > 0
  if (receives && stores.size > 1 && partitions.duringOutage === undefined)
    isolateLogger(options.logger).warn(
      "if one partition is down, receiving pauses for all tenants: set duringOutage of the storage to 'keepInHome', which stores its payloads in home, or to 'pause'",
    )
  return { plans, storage, directory, layout, transactions, handling }
}

/** Each store counts these on its own, so they would be multiplied. */
function limitFaults<TTransaction>({ worker, relay, groups }: ResolvedBusOptions<TTransaction>): string[] {
  const ofGroups = Object.entries(groups).map(([name, group]) => [`groups.${name}`, group] as const)
  return [...Object.entries({ worker, relay }), ...ofGroups].flatMap(([where, given]) =>
    (['globalConcurrency', 'rateLimit'] as const)
      .filter((limit) => given?.[limit] !== undefined)
      .map(
        (limit) =>
          `expected no ${where}.${limit} with a partitioned storage, found one; it cannot span partitions, so use tenantLimits or concurrency`,
      ),
  )
}

function loggerOf(partition: string, given: Logger): Logger {
  if (given === silentLogger) return given
  const logger = isolateLogger(given)
  const level =
    (name: keyof Logger): Logger['info'] =>
    (message, fields) => {
      logger[name](message, { partition, ...fields })
    }
  return { debug: level('debug'), info: level('info'), warn: level('warn'), error: level('error') }
}

/** Counters add up, but the gauge of one partition would hide that of another. */
function telemetryOf(partition: string, given: Telemetry): Telemetry {
  const telemetry = isolateTelemetry(given)
  return {
    ...telemetry,
    observe: (instrument, read, attributes, refresh) =>
      telemetry.observe(instrument, read, { ...attributes, 'litebus.partition': partition }, refresh),
  }
}
