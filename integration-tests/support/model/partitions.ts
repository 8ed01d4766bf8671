/* How a history runs on three partitions: each request gets a tenant, and its handlers inherit it. */
import { crc32 } from 'node:zlib'
import { partitionedStorage, type BusStorage } from '@litebus/bus'
import type { MessageStore } from '@litebus/core'
import type { History, Operation } from './history.ts'
import type { Release } from './releases.ts'
import type { World } from './worlds.ts'

/** The rules identify a timer by its key alone, so all timers belong to this tenant. */
export const timerTenant = 'east'
/** The partitions besides home. Each has one tenant, of the same name. */
export const remotePartitions = [timerTenant, 'west'] as const
/** A partition without tenants. The first release has it, and each deployment takes it away or adds it again. */
export const sparePartition = 'spare'

export const partitionOf = (tenantId = ''): string =>
  remotePartitions.find((name) => name === tenantId) ?? 'home'

/** The tenant of a request. One that names tenants itself stays in home, which has them all. */
export function tenantOf(operation: Operation, label: string): string | undefined {
  const text = JSON.stringify(operation)
  if (/"(?:tenantId|fromSql)"/u.test(text) || label.endsWith('backlog')) return undefined
  return /"(?:schedule|cancel)"/u.test(text) ? timerTenant : remotePartitions[crc32(label) % 3]
}

/** Replaces the limits that cannot span partitions. */
export function withTenantLimits(history: History): History {
  const services = history.services.map((spec) => ({
    ...spec,
    ...(spec.limit === 'concurrency' && { limit: 'tenantConcurrency' as const }),
    ...(spec.limit === 'rate' && { limit: 'tenantRate' as const }),
  }))
  return { ...history, services }
}

/** The storage of a service. `open` gets the name of each of its stores. */
export function openService(
  { isPartitioned }: World,
  { service, lacksSpare }: Pick<Release, 'service' | 'lacksSpare'>,
  open: (store: string) => BusStorage<unknown>,
): BusStorage<unknown> {
  if (!isPartitioned) return open(service)
  const names = [...remotePartitions, ...(lacksSpare ? [] : [sparePartition])]
  const remote = Object.fromEntries(names.map((name) => [name, open(`${service}_${name}`)]))
  return partitionedStorage({
    partitions: { home: open(service), ...remote },
    home: 'home',
    partitionOf,
    duringOutage: 'keepInHome',
  })
}

const storesOf = (storage: BusStorage<unknown>): BusStorage<unknown>[] => [
  ...(storage.partitions?.stores.values() ?? [storage]),
]

/** The calls with which the test itself reads and changes all stores of a service. */
export function wholeOf(storage: BusStorage<unknown>) {
  const inAll = <T>(call: (store: BusStorage<unknown>) => Promise<T>) =>
    Promise.all(storesOf(storage).map(call))
  const axisOf = (axis: 'inbox' | 'outbox') => ({
    query: async (query: Parameters<MessageStore['query']>[0]) => ({
      records: (await inAll((store) => store[axis].query(query))).flatMap(({ records }) => records),
    }),
    requeue: (filter: Parameters<MessageStore['requeue']>[0]) =>
      inAll((store) => store[axis].requeue(filter)),
    purge: (filter: Parameters<MessageStore['purge']>[0]) => inAll((store) => store[axis].purge(filter)),
  })
  return {
    inbox: axisOf('inbox'),
    outbox: axisOf('outbox'),
    readJob: async (id: string) => (await inAll(async ({ inbox }) => inbox.jobs.read([id]))).flat()[0],
    hasTimer: async (contract: string) =>
      (await inAll(async ({ timers }) => (await timers.countPending()).has(contract))).includes(true),
    setDesiredState: (group: string, state: 'running' | 'paused') =>
      inAll(async ({ control }) => control.setDesiredState(group, state)),
    close: async () => storage[Symbol.asyncDispose]?.(),
  }
}

export type Whole = ReturnType<typeof wholeOf>
