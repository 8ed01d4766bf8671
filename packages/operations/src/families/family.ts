import { Family } from '@litebus/processing/internal'
import type { Context, StoreContext } from '../options.ts'
import { inAllStores } from '../partitions/each-store.ts'

/** A family is within one store. This asks each store of a service that knows of families, and fails unless all answer. */
export async function askFamilies<T>(
  context: Context,
  ask: (family: Family, context: StoreContext) => Promise<T>,
): Promise<T[]> {
  return inAllStores(context, (one) => ask(new Family(one.store.families), one))
}
