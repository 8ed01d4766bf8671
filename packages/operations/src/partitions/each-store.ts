import { InvalidOperationError } from '@litebus/core'
import type { Context, StoreContext } from '../options.ts'

/** Reads each partition, or the only store. */
export async function inEachStore<T>(
  context: Context,
  read: (store: StoreContext) => Promise<T>,
): Promise<readonly T[]> {
  return (await context.partitioned?.each.read(read)) ?? [await read(onlyStoreOf(context))]
}

/** Like `inEachStore`, but rejects unless all partitions answer. */
export async function inAllStores<T>(
  context: Context,
  ask: (store: StoreContext) => Promise<T>,
): Promise<T[]> {
  return (await context.partitioned?.each.all(ask)) ?? [await ask(onlyStoreOf(context))]
}

/** The context of a storage without partitions, which `readOptions` has found complete. */
export function onlyStoreOf(context: Context): StoreContext {
  if (context.partitioned === undefined) return context as StoreContext
  throw new InvalidOperationError(
    'expected the storage of one partition, found the view of several: use one of partitions.stores',
  )
}
