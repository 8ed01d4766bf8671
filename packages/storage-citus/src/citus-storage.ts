import { partitionedStorage, type PartitionedStorage } from '@litebus/bus'
import type { PostgresTransaction } from '@litebus/storage-postgres'
import { createCluster, type Cluster } from './cluster/cluster.ts'
import { resolveCitusOptions, type CitusStorageOptions } from './options.ts'
import { partitionStore } from './partition-store.ts'
import { homePartition, partitionNames, partitionOf } from './tenant-hash.ts'

/**
 * Experimental. Divides the tenants of a service among partitions, which Citus places on its workers and can move.
 * Connects when it is first used.
 *
 * @throws OptionsError that names every fault of the options.
 *
 * @example
 * ```ts
 * import { citusStorage } from '@litebus/storage-citus'
 *
 * const storage = citusStorage({ connection: process.env.COORDINATOR_URL, partitions: 8 })
 * ```
 */
export function citusStorage(options: CitusStorageOptions): PartitionedStorage<PostgresTransaction> {
  const resolved = resolveCitusOptions(options)
  const { duringOutage, maxKeptMessages } = resolved
  const clusters = new Map<string, Cluster>()
  const clusterOf = (schema: string): Cluster => {
    const cluster = clusters.get(schema) ?? createCluster(resolved, schema)
    clusters.set(schema, cluster)
    return cluster
  }
  return partitionedStorage({
    partitions: Object.fromEntries(
      partitionNames(resolved.partitions).map((name) => [name, partitionStore(resolved, clusterOf, name)]),
    ),
    home: homePartition,
    ...(duringOutage !== undefined && { duringOutage }),
    ...(maxKeptMessages !== undefined && { maxKeptMessages }),
    partitionOf: (tenantId) => partitionOf(tenantId, resolved.partitions),
  })
}
