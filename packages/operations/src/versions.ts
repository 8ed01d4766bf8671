import { InvalidOperationError } from '@litebus/core'
import type { StoredVersion, VersionUse } from '@litebus/core/adapter'
import { summarizeVersions, versionUsesOf } from '@litebus/core/internal'
import { readOptions, type Context, type OperationsOptions } from './options.ts'

export type { StoredVersion }

/**
 * Lists the contract versions that a service stores or upcasts. It reads all rows of all partitions.
 *
 * @throws InvalidOperationError if the storage cannot count versions.
 */
export async function storedVersions(
  options: Pick<OperationsOptions, 'storage'>,
): Promise<readonly StoredVersion[]> {
  const context = readOptions(options)
  const read = async (one: Context): Promise<VersionUse[]> => {
    if (one.store.work?.versionUses !== undefined) return versionUsesOf(one)
    throw new InvalidOperationError(
      'expected a storage that counts versions, found one that does not: use a storage that has this feature',
    )
  }
  const uses = (await context.partitioned?.each.within(undefined).all(read))?.flat() ?? (await read(context))
  return summarizeVersions(uses, await context.store.instances())
}
