import type { Inbox, InboxReceipt, WriteItem } from '@litebus/core'
import { createInbox } from '@litebus/inbox'
import { pick } from '../bus-options.ts'
import type { BusPlan } from '../plan.ts'
import { createUnplacedTenants } from './unplaced-tenants.ts'
import { unplacedContract, unplacedGroup, wrap } from './unplaced.ts'

/**
 * The inbox of the ingresses. It stores each delivery in the inbox of its tenant, or else wrapped in home. A batch is atomic
 * only within one of these, and the ingress forms its batches by partition.
 */
export function createRoutingInbox<TTransaction>(
  home: BusPlan<TTransaction>,
  inboxOf: (tenantId: string | undefined) => Inbox<never> | undefined,
): Inbox<never> {
  const unplaced = createUnplacedTenants(home)
  const ofWrapped = createInbox({
    ...pick(home.options, 'logger', 'telemetry', 'encryption'),
    store: home.storage.inbox,
    contracts: [unplacedContract],
    group: unplacedGroup,
    // The ingress has checked the size before the wrapping.
    maxMessageBytes: 0,
  })
  const tenantsOf = (items: readonly WriteItem[]): string[] =>
    items.flatMap(({ options }) => options?.tenantId ?? [])
  const isKeyed = ({ options }: WriteItem): boolean => options?.orderingKey !== undefined
  const keep = async (items: readonly WriteItem[]): Promise<readonly InboxReceipt[]> => {
    const receipts = await ofWrapped.acceptBatch(items.map(wrap))
    await unplaced.announce(tenantsOf(items))
    return receipts
  }
  const acceptBatch = async (items: readonly WriteItem[]): Promise<InboxReceipt[]> => {
    const behind = await unplaced.among(tenantsOf(items.filter(isKeyed)))
    const byInbox = Map.groupBy(items, (item) => {
      const tenantId = item.options?.tenantId
      return isKeyed(item) && behind.has(tenantId ?? '') ? undefined : inboxOf(tenantId)
    })
    const receipts = new Map<WriteItem, InboxReceipt | undefined>()
    for (const [inbox, own] of byInbox) {
      const stored = await (inbox?.acceptBatch(own) ?? keep(own))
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
