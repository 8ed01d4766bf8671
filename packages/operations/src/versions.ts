import { type StoredVersion, summarizeVersions, versionUsesOf } from '@litebus/processing/internal'
import { readOptions, type OperationsOptions } from './options.ts'
import { onlyStoreOf } from './partitions/each-store.ts'

/**
 * Lists the contract versions that a service stores or upcasts. It reads all rows of all partitions.
 */
export async function storedVersions(
  options: Pick<OperationsOptions, 'storage'>,
): Promise<readonly StoredVersion[]> {
  const context = readOptions(options)
  const uses =
    (await context.partitioned?.each.within(undefined).all((one) => versionUsesOf(one)))?.flat() ??
    (await versionUsesOf(onlyStoreOf(context)))
  return summarizeVersions(uses, await context.store.instances())
}
