import type { Logger } from '@litebus/core'
import {
  definedOptions,
  type Partitions,
  type ServiceClaim,
  type ServiceProfile,
} from '@litebus/core/adapter'
import type { OperationsStorage } from '@litebus/operations'
import { loadExport } from './load-export.ts'
import { loadMysql } from './on-demand.ts'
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

/** Whether the value of `--database` names a MySQL or MariaDB server. */
export function isMysqlUrl(database: string | undefined): boolean {
  return /^(?:jdbc:)?(?:mysql|mariadb):\/\//iu.test(database ?? '')
}

/** Opens the storage of a MySQL URL. The commands then treat it like that of a module. The caller closes it. */
export async function openMysql(
  connection: string,
  tables: MysqlTables,
  logger: Logger,
): Promise<ExportedStorage> {
  const { mysqlStorage } = await loadMysql()
  return mysqlStorage({ connection, logger, ...definedOptions<MysqlTables>(tables) }) as ExportedStorage
}

/** The options that select the tables in a MySQL server. */
interface MysqlTables {
  readonly schema?: string | undefined
  readonly tablePrefix?: string | undefined
}

/** Imports the storage of a module. The caller closes it. */
export async function loadStorage(path: string): Promise<ExportedStorage> {
  const exported = (await loadExport('storage', path)) as Partial<ExportedStorage> | null
  if (exported?.partitions ?? (exported?.inbox && exported.outbox)) return exported as ExportedStorage
  throw new UsageError(
    `expected ${path} to export a storage, found another value: export the result of a call such as postgresStorage(…)`,
  )
}
