/* The store into which a new job goes. */
import { ArgumentError, InvalidOperationError } from '@litebus/core'
import type { MessageAppender, NewMessage, Partitions } from '@litebus/core/adapter'
import type { Context, StoreContext } from '../options.ts'
import type { OperationsStorage } from '../storage.ts'
import { onlyStoreOf } from '../partitions/each-store.ts'

/** One store, or the partition of a tenant. */
export interface Target {
  readonly context: StoreContext
  readonly partition: string | undefined
  /** Whether the jobs of a tenant belong here. */
  readonly holds: (tenant: string | undefined) => boolean
  readonly append: (rows: readonly NewMessage[]) => ReturnType<MessageAppender<never>['append']>
}

/** @throws ArgumentError or InvalidOperationError unless exactly one partition has the tenant. */
export async function targetOf(context: Context, tenant: string | undefined): Promise<Target> {
  const { partitioned } = context
  if (partitioned === undefined) {
    const own = onlyStoreOf(context)
    return {
      context: own,
      partition: undefined,
      holds: () => true,
      append: (rows) => own.storage.inbox.append(rows),
    }
  }
  const { partitions, only } = partitioned.reach
  const partition = partitionOf(partitions, tenant)
  if (partition === undefined)
    throw new ArgumentError(
      `expected a tenant that has a partition, found ${JSON.stringify(tenant)}: correct it, or add it to partitionOf`,
    )
  if (partition !== (only ?? partition))
    throw new ArgumentError(
      `expected a job for partition ${String(only)}, found one for ${partition}: correct the tenant or the partition`,
    )
  const stores = await partitioned.each.all(async (one, name) => {
    const state = tenant === undefined ? undefined : await one.storage.inbox.partition?.stateOf?.(tenant)
    if (name !== partition && (state ?? 'notFound') !== 'notFound')
      throw new InvalidOperationError(
        `expected the tenant in partition ${partition}, found that ${name} has recorded it: correct partitionOf, or finish its move`,
      )
    return name === partition ? [one] : []
  })
  const [own = onlyStoreOf(context)] = stores.flat()
  const holds: Target['holds'] = (one) => partitionOf(partitions, one) === partition
  return {
    context: own,
    partition,
    holds,
    append(rows) {
      // The store then records the tenant, and refuses the write if its database is not this partition.
      own.storage.inbox.partition?.bind(partition, holds)
      return own.storage.inbox.append(rows)
    },
  }
}

function partitionOf(
  partitions: Partitions<OperationsStorage>,
  tenant: string | undefined,
): string | undefined {
  if (tenant === undefined) return partitions.home
  try {
    const name = partitions.partitionOf(tenant)
    return name !== undefined && partitions.stores.has(name) ? name : undefined
  } catch {
    return undefined
  }
}
