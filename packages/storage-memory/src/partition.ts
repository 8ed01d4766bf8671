import { InvalidOperationError, StoreUnavailableError, type Clock, type MessageStore } from '@litebus/core'
import {
  notInstalledError,
  type NewTimer,
  type PartitionPlace,
  type PartitionRecord,
} from '@litebus/core/adapter'
import { andThen } from '@litebus/core/internal'
import type { MemoryTimers } from './timers.ts'
import { OpenTransaction, type MemoryTransaction, type Transactions } from './transaction.ts'

type Tenanted = readonly { readonly tenantId?: string | undefined }[]
type Store = MessageStore<MemoryTransaction>

/** What the processes of a storage share. */
export interface PartitionState {
  readonly transactions: Transactions
  readonly clock: Clock
  /** The time of each tenant's first write. */
  readonly tenants: Map<string, number>
  /** All messages, timers and sagas. */
  readonly rows: () => Tenanted
}

/** The record as one process sees it, and the checks that it adds to writes. */
interface MemoryPartition {
  readonly record: PartitionRecord
  guardStore(store: Store): Store
  guardTimers(timers: MemoryTimers): MemoryTimers
}

/** By the owner of a transaction, so that a refusal can name the partition that it found. */
const places = new WeakMap<Transactions, PartitionPlace>()

function occupiedIn({ partitions, vacant = [] }: PartitionPlace): string[] {
  return partitions.filter((name) => !vacant.includes(name))
}

/** Creates the record of a partition. */
export function createMemoryPartition({
  transactions,
  clock,
  tenants,
  rows,
}: PartitionState): MemoryPartition {
  let bound: Parameters<PartitionRecord['bind']> | undefined
  const add = (written: Tenanted, holds: (tenantId: string) => boolean): void => {
    for (const { tenantId = '' } of written)
      if (tenantId !== '' && !tenants.has(tenantId) && holds(tenantId)) tenants.set(tenantId, clock.now())
  }
  const refusalOf = (transaction?: MemoryTransaction): Error | undefined => {
    const place = places.get(transaction instanceof OpenTransaction ? transaction.owner : transactions)
    if (bound === undefined)
      return place === undefined || occupiedIn(place).length === 1
        ? undefined
        : new StoreUnavailableError(
            `expected the only store of a service, found its partition ${place.name}; list all partitions in partitionedStorage`,
          )
    if (place?.name === bound[0]) return undefined
    const fault = `the storage of partition ${bound[0]}, found ${place ? `that of partition ${place.name}` : 'one that is not yet a partition'}`
    return transaction === undefined
      ? notInstalledError(`expected ${fault}`, 'check the partitions, and start the bus first')
      : new InvalidOperationError(
          `expected a transaction on ${fault}; open it on the tenant's storage once the bus has started`,
        )
  }
  const guard = <T>(
    transaction: MemoryTransaction | undefined,
    written: () => Tenanted | Promise<Tenanted>,
    write: () => Promise<T>,
  ): Promise<T> => {
    const refusal = refusalOf(transaction)
    if (refusal !== undefined) return Promise.reject(refusal)
    if (bound === undefined && places.get(transactions)?.vacant === undefined) return write()
    const holds = bound?.[1] ?? (() => true)
    return write().then(async (result) => {
      const all = await written()
      const ended = (isCommitted: boolean): void => {
        if (isCommitted) add(all, holds)
      }
      if (!(transaction instanceof OpenTransaction)) ended(true)
      else if (transaction.isOpen) transaction.ends.push(ended)
      else ended(transaction.end === 'committed')
      return result
    })
  }
  const none = (): Tenanted => []
  const messageOf = (timer: NewTimer | Promise<NewTimer>) => () => andThen(timer, ({ message }) => [message])
  return {
    record: {
      bind(...given) {
        bound = given
      },
      read: () => Promise.resolve(places.get(transactions)),
      record(given) {
        const { name, home } = given
        const found: PartitionPlace = places.get(transactions) ?? { name, home, partitions: [] }
        if (found.name !== name || found.home !== home) return Promise.resolve(found)
        const partitions = [...new Set([name, ...found.partitions, ...given.partitions])].sort()
        const occupied = [name, ...occupiedIn(found), ...occupiedIn(given)]
        const vacant = partitions.filter((one) => !occupied.includes(one))
        const place = { name, home, partitions, ...(vacant.length > 0 && { vacant }) }
        if (found.partitions.length < Math.min(2, place.partitions.length)) add(rows(), () => true)
        places.set(transactions, place)
        return Promise.resolve(place)
      },
      tenants({ after = '', limit, withinMs = Infinity }) {
        const found = [...tenants].flatMap(([id, at]) =>
          id > after && clock.now() - at <= withinMs ? id : [],
        )
        return Promise.resolve(found.sort().slice(0, limit))
      },
    },
    guardStore(store) {
      return {
        ...store,
        append: (messages, options) =>
          guard(
            options?.transaction,
            () => messages,
            () => store.append(messages, options),
          ),
        appendWhenReady: (messages, options) =>
          guard(
            options.transaction,
            () => messages,
            () => store.appendWhenReady(messages, options),
          ),
        completeIn: (lease, transaction, completion) =>
          guard(transaction, none, () => store.completeIn(lease, transaction, completion)),
        probe: () => (bound === undefined ? guard(undefined, none, () => store.probe()) : store.probe()),
      }
    },
    guardTimers: (timers) => ({
      ...timers,
      set: (...given) => guard(given[1], messageOf(given[0]), () => timers.set(...given)),
      setWhenReady: (...given) => guard(given[1], messageOf(given[0]), () => timers.setWhenReady(...given)),
      trigger: (...given) =>
        guard(
          given[1],
          async () => (await given[0]).map(({ message }) => message),
          () => timers.trigger(...given),
        ),
      cancel: (...given) => guard(given[1], none, () => timers.cancel(...given)),
    }),
  }
}
