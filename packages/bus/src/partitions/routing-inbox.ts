import type { Inbox, InboxReceipt, WriteItem } from '@litebus/core'
import { createInbox } from '@litebus/inbox'
import { cipherOf } from '@litebus/processing/internal'
import { pick } from '../plan/bus-options.ts'
import { entryOf } from './directory.ts'
import type { PartitionPlan } from './partition-plan.ts'
import type { Reception } from './reception.ts'
import { unplacedContracts, unplacedGroup, wrap } from './wrapped-delivery.ts'

/** A late ack slows down all tenants of a source. Behind a small backlog, it lets the worker catch up, which ends the wrapping. */
const smallBacklog = 100

/**
 * The inbox of the ingresses. It stores each delivery in the inbox of its tenant, or else wrapped in home. A batch is atomic
 * only within one of these, and the ingress forms its batches by partition.
 */
export function createRoutingInbox<TTransaction>(
  { plans, directory, layout }: PartitionPlan<TTransaction>,
  { unplaced, deliver, assertRoom, countKept }: Reception,
): Inbox<never> {
  const home = entryOf(plans, directory.home)
  const cipher = cipherOf(home.options.encryption)
  const ofWrapped = createInbox({
    ...pick(home.options, 'logger', 'telemetry'),
    store: home.storage.inbox,
    contracts: unplacedContracts,
    group: unplacedGroup,
    // The ingress has checked the size before the wrapping.
    maxMessageBytes: 0,
  })
  const tenantsOf = (items: readonly WriteItem[]): string[] =>
    items.flatMap(({ options }) => options?.tenantId ?? [])
  const keep = async (items: readonly WriteItem[]): Promise<readonly InboxReceipt[]> => {
    const tenants = tenantsOf(items)
    const partition = directory.find(tenants[0])
    if (partition !== undefined) await assertRoom()
    const isUrgent = partition !== undefined && (await countKept(partition)) > smallBacklog
    const wrapped = await Promise.all(items.map((item) => wrap(item, cipher, home.options.clock.now())))
    const receipts = await ofWrapped.acceptBatch(wrapped)
    await unplaced.announce(tenants, isUrgent)
    return receipts
  }
  const acceptBatch = async (items: readonly WriteItem[]): Promise<InboxReceipt[]> => {
    await Promise.all(tenantsOf(items).flatMap((tenantId) => layout.followMove(tenantId) ?? []))
    const behind = await unplaced.among(tenantsOf(items))
    const byPartition = Map.groupBy(items, (item) => {
      const tenantId = item.options?.tenantId
      return behind.has(tenantId ?? '') ? undefined : directory.find(tenantId)
    })
    const receipts = new Map<WriteItem, InboxReceipt | undefined>()
    for (const [partition, own] of byPartition) {
      const stored =
        (partition === undefined ? undefined : await deliver(partition, own)) ?? (await keep(own))
      for (const [index, item] of own.entries()) receipts.set(item, stored[index])
    }
    return items.flatMap((item) => receipts.get(item) ?? [])
  }
  return {
    allowsUnknownContracts: true,
    acceptBatch,
    async accept(contract, message, options = {}) {
      const [receipt] = await acceptBatch([{ contract, message, options }])
      if (receipt === undefined) throw new RangeError('expected one receipt per message, found none')
      return receipt
    },
  }
}
