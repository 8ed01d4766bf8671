import { manualClock } from '@litebus/conformance'
import {
  defineContract,
  defineHandler,
  silentLogger,
  StoreUnavailableError,
  type LogFields,
} from '@litebus/core'
import { sleep, type LeaseRequest } from '@litebus/core/adapter'
import { memoryStorage, type MemoryStorage, type MemoryTransaction } from '@litebus/storage-memory'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import {
  createBus,
  partitionedStorage,
  type BusOptions,
  type MessageBus,
  type PartitionedStorageOptions,
} from '../src/index.ts'

export const task = defineContract<number>({ name: 'task', version: 1 })
export const placed = defineContract<number>({ name: 'placed', version: 1, stream: 'orders' })
export const tenants = ['a1', 'b1', 'c1']
export const forAll = (message: number) => tenants.map((tenantId) => ({ message, options: { tenantId } }))

interface Setup extends Partial<BusOptions<MemoryTransaction>> {
  /** The database of each partition. */
  readonly databases?: Readonly<Record<string, string>>
  readonly home?: string
  /** @defaultValue receiving pauses */
  readonly outage?: Pick<PartitionedStorageOptions<never>, 'duringOutage' | 'maxKeptMessages'>
  /** @defaultValue the first letter of the tenant */
  readonly partitionOf?: (tenantId: string) => string | undefined
}

const withoutIo = new Set([
  'ownsTransaction',
  'isWorkSignalDegraded',
  'recordedBy',
  'explainError',
  'bind',
  'savepoint',
  'waitForWork',
])

type Gate = (method: string, values: readonly unknown[]) => Promise<unknown> | undefined

/** Calls `gate` before each call that would reach a database. */
function gated<T extends object>(target: T, gate: Gate): T {
  const members = Object.entries(target).map(([name, value]: [string, unknown]) => {
    if (typeof value === 'object' && value !== null) return [name, gated(value, gate)]
    if (typeof value !== 'function' || withoutIo.has(name)) return [name, value]
    const call = (values: unknown[]) => Reflect.apply(value, target, values) as object
    if (name === 'forService') return [name, (...values: unknown[]) => gated(call(values), gate)]
    return [name, (...values: unknown[]) => gate(name, values)?.then(() => call(values)) ?? call(values)]
  })
  return { ...target, ...Object.fromEntries(members) } as T
}

/** Instances of one service on the partitions a, b and c, under a manual clock. */
export function partitionFixture() {
  const clock = manualClock()
  const broker = memoryBroker({ clock })
  const servers = new Map<string, MemoryStorage>()
  const gates = new Map<string, Gate>()
  const buses: MessageBus[] = []
  /** As `partition tenant payload`. */
  const handled: string[] = []
  const logged: string[] = []
  const log = (text: string, fields?: LogFields) => void logged.push(`${text} ${JSON.stringify(fields)}`)
  const connect = (database: string) => {
    const server = servers.get(database) ?? memoryStorage({ clock })
    servers.set(database, server)
    return gated(server.another(), (...call) => gates.get(database)?.(...call))
  }
  /** Lets time pass until the work has ended. */
  const finish = async <T>(work: Promise<T>): Promise<T> => {
    const state = { hasEnded: false }
    void Promise.allSettled([work]).then(() => (state.hasEnded = true))
    for (let step = 0; step < 600 && !state.hasEnded; step += 1) await clock.advance(100)
    return work
  }
  const create = ({
    databases = { a: 'a', b: 'b', c: 'c' },
    home = 'a',
    outage = { duringOutage: 'pause' },
    partitionOf = (tenantId) => tenantId[0],
    ...options
  }: Setup = {}) => {
    const partitions = Object.fromEntries(
      Object.entries(databases).map(([name, database]) => [name, connect(database)]),
    )
    const bus = createBus({
      service: 'shop',
      storage: partitionedStorage({ partitions, home, partitionOf, ...outage }),
      transport: memoryTransport({ broker }),
      handlers: [task, placed].map((contract) =>
        defineHandler({
          contract,
          handle: (n, { partition, tenantId = '-' }) => void handled.push([partition, tenantId, n].join(' ')),
        }),
      ),
      clock,
      logger: { ...silentLogger, warn: log, error: log },
      ...options,
    })
    buses.push(bus)
    return bus
  }
  const start = async (setup?: Setup) => {
    const bus = create(setup)
    await finish(bus.start())
    return bus
  }
  return {
    clock,
    broker,
    handled,
    logged,
    finish,
    connect,
    create,
    start,
    /** Starts another service, on a single store. */
    startPeer: (setup?: Setup) => start({ service: 'peer', storage: memoryStorage({ clock }), ...setup }),
    /** Makes each later lease call take time. Returns the growing list of their requests. */
    delayLeases(tookMs: number) {
      const requests: LeaseRequest[] = []
      for (const database of servers.keys())
        gates.set(database, async (method, [request]) => {
          if (method !== 'lease') return
          requests.push(request as LeaseRequest)
          await sleep(clock, tookMs)
        })
      return requests
    },
    /** Begins an outage, and returns the function that ends it. */
    interrupt(database: string, how: 'refuses' | 'hangs') {
      const ended = Promise.withResolvers<undefined>()
      gates.set(database, () =>
        how === 'hangs' ? ended.promise : Promise.reject(new StoreUnavailableError('down')),
      )
      return () => {
        gates.delete(database)
        ended.resolve(undefined)
      }
    },
    async [Symbol.asyncDispose]() {
      await finish(Promise.all(buses.map((bus) => bus.stop())))
    },
  }
}

export function storeOf(bus: MessageBus<MemoryTransaction>, partition: string) {
  const store = bus.storage.partitions?.stores.get(partition)
  if (store === undefined) throw new Error(`no partition ${partition}`)
  return store
}
