import { notInstalledError } from '@litebus/core/adapter'
import type { Relocations } from '@litebus/storage-postgres/internal'
import type { ResolvedOptions } from '../options.ts'
import { installPartition, upgradePartition } from '../schema/install.ts'
import {
  readLayout,
  readVersion,
  refuseLostShards,
  refuseOtherSchemaVersion,
  schemaVersion,
  type Layout,
} from '../schema/layout.ts'
import { schemaOfPartition } from '../schema/names.ts'
import { sharedCall } from '../shared-call.ts'
import { partitionNames } from '../tenant-hash.ts'
import { checkCoordinator, checkWorkers, recheckWorkers } from './checks.ts'
import { withSession, type ClusterNode } from './connections.ts'

/** What the partitions of a service ask of the coordinator. No connection to it stays open. */
export interface Cluster {
  /** Installs the partitions that are missing. */
  install(): Promise<void>
  /** Upgrades one installed partition. If it is current, only its own node has to be up. */
  upgrade(partition: string): Promise<void>
  /** The schema version of a partition; 0 if it is missing. */
  versionOf(partition: string): Promise<number>
  /** Checks the cluster, and returns the names of a partition's tables, which no move changes. */
  open(partition: string): Promise<Relocations>
  /** The current node of a partition. */
  locate(partition: string): Promise<ClusterNode>
}

/** The cluster of the service whose layout is in the schema `base`. */
export function createCluster(options: ResolvedOptions, base: string): Cluster {
  refuseOtherSchemaVersion()
  let complete: Layout | undefined
  const lastGroups = new Map<string, string>()
  const read = sharedCall(
    async () =>
      complete ??
      withSession(options, { doing: 'read the layout from the coordinator' }, async (run) => {
        await checkCoordinator(run)
        const layout = await readLayout(run, base, options.partitions)
        await refuseLostShards(run, base, layout)
        const isComplete = layout.size === options.partitions
        await checkWorkers(run, options, isComplete ? 'warn' : 'throw')
        if (isComplete) complete = layout
        return layout
      }),
  )
  const missing = (partition: string): Error =>
    notInstalledError(
      `expected schema "${schemaOfPartition(base, partition)}", found none`,
      'migrate first, with `schema.migrate()` of the storage, or start the bus',
    )
  const open: Cluster['open'] = async (partition) => {
    const relocations = (await read()).get(partition)
    if (relocations === undefined) throw missing(partition)
    return relocations
  }
  const versionOf: Cluster['versionOf'] = async (name) =>
    (await read()).has(name)
      ? withSession(options, { doing: `read the version of partition ${name}` }, (run) =>
          readVersion(run, { base, name }),
        )
      : 0
  return {
    install: sharedCall(async () => {
      const layout = await read()
      for (const name of partitionNames(options.partitions).filter((one) => !layout.has(one)))
        await withSession(
          options,
          { doing: `install partition ${name}`, limitMs: options.maintenanceTimeoutMs },
          (run) => installPartition(run, options, { base, name }),
        )
    }),
    async upgrade(name) {
      if ((await versionOf(name)) >= schemaVersion) return
      const relocations = await open(name)
      await withSession(
        options,
        { doing: `upgrade partition ${name}`, limitMs: options.maintenanceTimeoutMs },
        (run) => upgradePartition(run, { base, name }, relocations),
      )
      complete = undefined
    },
    versionOf,
    open,
    locate: (partition) =>
      withSession(
        options,
        { doing: `ask the coordinator for the node of partition ${partition}` },
        async (run) => {
          const [row] = await run(
            `select n.nodename, n.nodeport::text, n.groupid::text from pg_catalog.pg_dist_shard s
            join pg_catalog.pg_dist_placement p using (shardid) join pg_catalog.pg_dist_node n using (groupid)
          where s.logicalrelid = pg_catalog.to_regclass($1::text) and n.noderole = 'primary'`,
            [`${schemaOfPartition(base, partition)}.citus_marker`],
          )
          if (row === undefined) throw missing(partition)
          const group = String(row[2])
          const hasMoved = (lastGroups.get(partition) ?? group) !== group
          lastGroups.set(partition, group)
          if (hasMoved) await recheckWorkers(run, options)
          return { host: String(row[0]), port: Number(row[1]), group }
        },
      ),
  }
}
