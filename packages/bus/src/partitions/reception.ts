/* Decides whether a delivery goes to its partition, waits in home, or pauses receiving. */
import {
  StoreUnavailableError,
  type HandlerContext,
  type Inbox,
  type InboxReceipt,
  type WriteItem,
} from '@litebus/core'
import { createLogThrottle, withTimeoutOr } from '@litebus/core/adapter'
import { isolateLogger, coalesce, isStoreOutage } from '@litebus/core/internal'
import { cipherOf } from '@litebus/processing/internal'
import { createAvailability, type Availability } from './availability.ts'
import { entryOf } from './directory.ts'
import { createKeptQueue } from './kept-queue.ts'
import type { PartitionPlan } from './partition-plan.ts'
import { createUnplacedTenants, type UnplacedTenants } from './unplaced-tenants.ts'
import { unwrap, waitingInHome, type Wrapped } from './wrapped-delivery.ts'

/** Returns no receipts if the partition is down. */
type Write = (partition: string, items: readonly WriteItem[]) => Promise<readonly InboxReceipt[] | undefined>

/** The way of deliveries into the partitions. */
export interface Reception {
  readonly unplaced: UnplacedTenants
  /** Writes new deliveries. It rejects if their partition is down, and home may not keep them. */
  readonly deliver: Write
  /** Writes a delivery that home has kept, after the older ones. It stays `behind` if those are too many for one call. */
  readonly forward: (
    partition: string,
    wrapped: Wrapped,
    context: HandlerContext,
  ) => Promise<'forwarded' | 'behind' | 'down'>
  /** The number of deliveries in home for one partition, or for all. */
  readonly countKept: (partition?: string) => Promise<number>
  /** Rejects if that number has reached its limit. */
  readonly assertRoom: () => Promise<void>
  /** Rejects unless a delivery for any partition that has tenants could be stored. */
  readonly probe: () => Promise<void>
  /** Whether messages for a partition may be waiting in home, or at the broker because a partition is down. */
  readonly withholds: (partition: string) => Promise<boolean>
}

const patienceMs = 5000

/** Creates the reception of one bus. */
export function createReception<TTransaction>(
  { plans, directory, layout, storage }: PartitionPlan<TTransaction>,
  inboxes: ReadonlyMap<string, Inbox<never>>,
): Reception {
  const { duringOutage, maxKeptMessages = 100_000 } = storage.partitions ?? {}
  const keeps = duringOutage === 'keepInHome'
  const home = entryOf(plans, directory.home)
  const { clock, logger } = home.options
  const unplaced = createUnplacedTenants(home)
  const throttle = createLogThrottle(clock, 60_000)
  const warn = (text: string, partition: string): void => {
    if (throttle(partition) > 0) isolateLogger(logger).warn(text, { partition, maxKeptMessages })
  }
  /** The partitions for which a delivery has come, which are therefore not vacant. */
  const addressed = new Set<string>()

  const assertOpen = (name: string): void => {
    if (!layout.isOpen(name))
      throw new StoreUnavailableError(
        `Partition ${name} is not ready yet. The bus is still trying, and its log has the cause`,
      )
  }
  const probeOne = async (name: string): Promise<void> => {
    assertOpen(name)
    await entryOf(plans, name).storage.inbox.probe()
  }
  const write: Write = async (name, items) => {
    assertOpen(name)
    return entryOf(inboxes, name).acceptBatch(items)
  }
  const states = new Map(
    [...plans.keys()].map((name) => [name, createAvailability(() => probeOne(name), clock)]),
  )
  const stateOf = (name: string): Availability => entryOf(states, name)
  const batches = new Map(
    [...plans.keys()].map((name) => [name, coalesce((items: readonly WriteItem[]) => write(name, items))]),
  )
  const tenantsIn = async (name: string): Promise<string[]> =>
    [...(await unplaced.counts()).keys()].filter((tenantId) => directory.find(tenantId) === name)
  const queues = new Map(
    [...plans.keys()].map((name) => [
      name,
      createKeptQueue({
        home: home.storage.inbox,
        tenants: () => tenantsIn(name),
        write: (items) => write(name, items),
      }),
    ]),
  )
  const cipher = cipherOf(home.options.encryption)
  /** An earlier release has encrypted whole rows, which wait for the key of their tenant. Timers must not wait with them. */
  const canForwardAny = async (name: string): Promise<boolean> => {
    for (const tenantId of await tenantsIn(name)) {
      if (home.options.encryption === undefined) return true
      const [oldest] = (await home.storage.inbox.query({ ...waitingInHome, tenants: [tenantId], limit: 1 }))
        .records
      try {
        if (oldest !== undefined) await cipher.decryptMessage(oldest.message, 'brief')
        return true
      } catch {
        // The worker reports the key.
      }
    }
    return false
  }
  let summed: { readonly counts?: object; readonly sums: Map<string | undefined, number> } = {
    sums: new Map(),
  }
  const mayDivert = (name: string): boolean => keeps && name !== directory.home
  const countKept: Reception['countKept'] = async (partition) => {
    const counts = await unplaced.counts()
    if (summed.counts !== counts) {
      summed = { counts, sums: new Map() }
      for (const [tenantId, count] of counts) {
        const name = directory.find(tenantId)
        if (name !== undefined)
          for (const key of [name, undefined]) summed.sums.set(key, count + (summed.sums.get(key) ?? 0))
      }
    }
    return summed.sums.get(partition) ?? 0
  }
  const isFull = async (): Promise<boolean> => keeps && (await countKept()) >= maxKeptMessages
  /** The partitions whose outage pauses receiving. */
  const needed = async (): Promise<string[]> =>
    keeps && !(await isFull())
      ? [directory.home]
      : [...plans.keys()].filter((name) => addressed.has(name) || !layout.isVacant(name))
  const withholds = async (name: string): Promise<boolean> => {
    if (!(await stateOf(directory.home).isUp())) return true
    const areUp = await Promise.all((await needed()).map((one) => stateOf(one).isUp()))
    return areUp.includes(false) || canForwardAny(name)
  }
  return {
    unplaced,
    countKept,
    async deliver(name, items) {
      addressed.add(name)
      if (!mayDivert(name)) return write(name, items)
      const receipts = await stateOf(name).attempt(() => write(name, items))
      if (receipts === undefined) warn('a partition is unavailable: its deliveries are kept in home', name)
      return receipts
    },
    // Without a time limit, so that a slow partition gets its messages too.
    async forward(name, wrapped, context) {
      if (!(await stateOf(name).isUp())) return 'down'
      const outcome =
        wrapped.key === undefined
          ? 'alone'
          : await entryOf(queues, name)(context.messageId, context.tenantId ?? '')
      if (outcome !== 'alone') return outcome
      const item = unwrap(wrapped, context)
      await entryOf(
        batches,
        name,
      )(item).catch((error: unknown) => {
        if (isStoreOutage(error)) throw error
        // The fault may be that of another item.
        return write(name, [item])
      })
      return 'forwarded'
    },
    async assertRoom() {
      if (!(await isFull())) return
      const fault =
        'The home partition has reached maxKeptMessages, so receiving pauses. Restore the partition that is down, or raise the limit'
      warn(fault, directory.home)
      throw new StoreUnavailableError(fault)
    },
    async probe() {
      await Promise.all((await needed()).map(probeOne))
    },
    withholds: (name) => withTimeoutOr(withholds(name), { clock, limitMs: patienceMs }, true),
  }
}
