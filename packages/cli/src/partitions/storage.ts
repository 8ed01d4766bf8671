import type { Partitions, ServiceClaim, ServiceProfile } from '@litebus/core/adapter'
import type { OperationsStorage } from '@litebus/operations'
import type { SchemaManager } from '@litebus/storage-postgres'

/** One store of a partitioned storage. */
export interface PartitionStore extends OperationsStorage, Partial<AsyncDisposable> {
  readonly schema: SchemaManager
  readonly claim?: ServiceClaim
  forService?(profile: ServiceProfile): PartitionStore
}

/** The view of all partitions. */
export interface PartitionedStorage extends OperationsStorage {
  readonly partitions: Partitions<PartitionStore>
}
