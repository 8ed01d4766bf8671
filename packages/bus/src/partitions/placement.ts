/* Keeps each send and each run of a handler in the partition of its tenant. */
import { InvalidOperationError, reject, type HandlerContext, type HandlerResult } from '@litebus/core'
import { sqlRequests } from '@litebus/core/internal'
import type { HandlerPartition } from '../handle/run-handler.ts'
import type { Outgoing } from '../send/outgoing.ts'
import type { SetPartition } from '../send/send.ts'
import { entryOf, tenantLabel } from './directory.ts'
import type { PartitionPlan } from './partition-plan.ts'
import { createMappingWait } from './unplaced.ts'

/** Sets the partition of a message, and refuses a transaction that another store has opened. The store checks all others. */
export function placeSends<TTransaction>({
  plans,
  directory,
  layout,
  transactions,
}: PartitionPlan<TTransaction>): SetPartition<TTransaction> {
  const place = (outgoing: Outgoing<TTransaction>, tenantId: string | undefined): Outgoing<TTransaction> => {
    const { options, contract } = outgoing
    const from = options.from as Partial<HandlerContext<TTransaction>> | undefined
    const partition = directory.resolve(tenantId)
    const transaction = options.transaction ?? from?.transaction
    if (transaction == null) return { ...outgoing, partition }
    transactions.checkTenant(transaction, contract.name, tenantId)
    const owns = (name: string): boolean => entryOf(plans, name).storage.appender.ownsTransaction(transaction)
    const other = owns(partition) ? undefined : [...plans.keys()].find(owns)
    if (other === undefined) return { ...outgoing, partition }
    throw new InvalidOperationError(
      `expected a transaction of partition ${partition} for ${contract.name} with ${tenantLabel(tenantId)}, found one of partition ${other}; pass the same tenantId to the transaction and the message, or send from a handler that is not transactional. Nothing was written`,
    )
  }
  return (outgoing) => {
    const tenantId = outgoing.options.tenantId ?? outgoing.options.from?.tenantId
    return layout.followMove(tenantId)?.then(() => place(outgoing, tenantId)) ?? place(outgoing, tenantId)
  }
}

/** Tells handlers their partition, and keeps the messages of other tenants from them. */
export function placeHandlers<TTransaction>(
  { plans, directory, layout, handling }: PartitionPlan<TTransaction>,
  partition: string,
): HandlerPartition<TTransaction> {
  const waitForMapping = createMappingWait(entryOf(plans, partition).options)
  const refusalOf = (context: HandlerContext<TTransaction>): HandlerResult => {
    const { tenantId, contract } = context
    const expected = directory.find(tenantId)
    if (expected === partition) return undefined
    if (expected !== undefined && contract.name.startsWith(sqlRequests.prefix))
      return reject({
        code: 'WRONG_PARTITION',
        reason: `expected enqueue for ${tenantLabel(tenantId)} in partition ${expected}, found it in ${partition}; enqueue it there, and purge this request`,
      })
    void layout.followMove(tenantId)
    // A store may have had messages without a tenant before it became a partition.
    return tenantId === undefined ? undefined : waitForMapping(context)
  }
  return {
    admit(contexts) {
      for (const context of contexts) {
        const refusal = refusalOf(context)
        if (refusal !== undefined) return refusal
        Object.assign(context, { partition })
      }
      return undefined
    },
    run: (work) => handling.run(partition, work),
  }
}
