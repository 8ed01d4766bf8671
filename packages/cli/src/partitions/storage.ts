import type { PartitionRecord, Partitions, ServiceClaim, ServiceProfile } from '@litebus/core/adapter'
import type { OperationsStorage, SingleStorage } from '@litebus/operations'
import type { SchemaManager } from '@litebus/storage-postgres'
import { UsageError } from '../usage-error.ts'

/** One store of a partitioned storage. */
export interface PartitionStore extends SingleStorage, Partial<AsyncDisposable> {
  readonly schema: SchemaManager
  readonly claim?: ServiceClaim
  forService(profile: ServiceProfile): PartitionStore
}

/** The view of all partitions. */
export interface PartitionedStorage extends OperationsStorage {
  readonly partitions: Partitions<PartitionStore>
}

/** @throws UsageError for an unknown name. */
export function storeOf({ stores }: Partitions<PartitionStore>, name: string): PartitionStore {
  const store = stores.get(name)
  if (store !== undefined) return store
  throw new UsageError(`expected one of the partitions (${[...stores.keys()].join(', ')}), found ${name}`)
}

/** @throws UsageError if a bus runs on the partition. */
export async function requireStopped(partitions: Partitions<PartitionStore>, name: string): Promise<void> {
  const [instance] = await storeOf(partitions, name).operations.instances()
  if (instance !== undefined)
    throw new UsageError(
      `expected a stopped service, found an instance on ${instance.host ?? instance.id} in partition ${name}: stop it. A killed instance is listed for 45 seconds`,
    )
}

type ChangeableRecord = PartitionRecord & Required<Pick<PartitionRecord, 'stateOf' | 'forget' | 'remove'>>

/** @throws UsageError unless the store has recorded this name, and can change its record. */
export async function recordOf(
  partitions: Partitions<PartitionStore>,
  name: string,
): Promise<ChangeableRecord> {
  const record = storeOf(partitions, name).inbox.partition
  if (record?.stateOf && record.forget && record.remove && (await record.read())?.name === name)
    return record as ChangeableRecord
  throw new UsageError(
    `expected the PostgreSQL database of partition ${name}, found another store: check the module`,
  )
}
