import type { Partitions, ServiceClaim, ServiceProfile } from '@litebus/core/adapter'
import { portFaults } from '@litebus/core/internal'
import type { OperationsStorage } from '@litebus/operations'
import { storageMembers } from '@litebus/processing/internal'
import { loadExport } from './load-export.ts'
import type { PartitionStore } from './partitions/storage.ts'
import { UsageError } from './usage-error.ts'

/** The storage of a `--storage` module: a single store of any kind, or a partitioned one. */
export interface ExportedStorage extends OperationsStorage, Partial<AsyncDisposable> {
  readonly partitions?: Partitions<PartitionStore>
  /** A bus needs only `migrate`. The schema of a PostgreSQL storage has more members. */
  readonly schema?: { migrate(): Promise<unknown> }
  readonly claim?: ServiceClaim
  forService?(profile: ServiceProfile): ExportedStorage
}

/** Imports the storage of a module. The caller closes it. */
export async function loadStorage(path: string): Promise<ExportedStorage> {
  const exported = (await loadExport('storage', path)) as Partial<ExportedStorage> | null
  if (exported?.partitions) return exported as ExportedStorage
  if (exported?.inbox && exported.outbox) {
    const [fault] = portFaults(`${path} to export a storage`, exported, { members: storageMembers })
    if (fault === undefined) return exported as ExportedStorage
    throw new UsageError(fault)
  }
  throw new UsageError(
    `expected ${path} to export a storage, found another value: export the result of a call such as postgresStorage(…)`,
  )
}
