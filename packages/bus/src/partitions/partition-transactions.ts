import type { AsyncLocalStorage } from 'node:async_hooks'
import { InvalidOperationError } from '@litebus/core'
import { createLogThrottle } from '@litebus/core/adapter'
import { isolateLogger } from '@litebus/core/internal'
import { stackFrames } from '@litebus/processing/internal'
import type { ResolvedBusOptions } from '../plan/bus-options.ts'
import { createTransactions, type BusTransactions, type Site } from '../plan/transactions.ts'
import { entryOf, tenantLabel, type Directory } from './directory.ts'
import type { Layout } from './layout.ts'

/** The transactions of a bus on several stores. */
export interface PartitionTransactions<TTransaction> extends BusTransactions<TTransaction> {
  /** Warns if only one of a message and its `bus.transaction` has a tenant, which works only while that tenant is in home. */
  checkTenant(transaction: TTransaction, contractName: string, tenantId: string | undefined): void
}

interface Parts<TTransaction> extends Pick<Layout, 'followMove'> {
  readonly plans: ReadonlyMap<string, Site<TTransaction>>
  readonly directory: Directory
  readonly handling: AsyncLocalStorage<string>
}

/** Opens each transaction in the partition of its tenant. */
export function createPartitionTransactions<TTransaction>(
  options: ResolvedBusOptions<TTransaction>,
  { plans, directory, handling, followMove }: Parts<TTransaction>,
): PartitionTransactions<TTransaction> {
  const transactions = createTransactions(options, (given, outer) => {
    const isGiven = given !== undefined && 'tenantId' in given
    const name = isGiven
      ? directory.resolve(given.tenantId)
      : (outer?.partition ?? handling.getStore() ?? directory.home)
    if (outer === undefined || given?.independent === true) return entryOf(plans, name)
    if (outer.partition === name) return outer
    throw new InvalidOperationError(
      `expected a nested transaction in partition ${String(outer.partition)}, found one for ${tenantLabel(given?.tenantId)} in partition ${name}; pass independent: true to commit it on its own`,
    )
  })
  /** Of the open transactions that have not inherited their partition. */
  const hasTenant = new Map<TTransaction, boolean>()
  const once = createLogThrottle(options.clock, Number.POSITIVE_INFINITY)
  return {
    ...transactions,
    run(work, given) {
      const tenantId = given?.tenantId
      const isInherited =
        tenantId === undefined && (transactions.origin() ?? handling.getStore()) !== undefined
      const noting: typeof work = async (transaction) => {
        if (hasTenant.has(transaction)) return work(transaction)
        hasTenant.set(transaction, Boolean(tenantId))
        try {
          return await work(transaction)
        } finally {
          hasTenant.delete(transaction)
        }
      }
      const run = () => transactions.run(isInherited ? work : noting, given)
      return followMove(tenantId)?.then(run) ?? run()
    },
    checkTenant(transaction, contractName, tenantId = '') {
      const lacking = tenantId === '' ? 'message' : 'transaction'
      if (hasTenant.get(transaction) === (tenantId === '') && once(`${lacking} ${contractName}`) > 0)
        isolateLogger(options.logger).warn(
          `a ${lacking} lacks its tenantId, which fails for a tenant outside home: pass the same tenantId to bus.transaction and to its messages`,
          { contractName, ...stackFrames(new Error('tenant')) },
        )
    },
  }
}
