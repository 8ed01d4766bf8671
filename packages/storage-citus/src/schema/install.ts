import {
  movableUpgrade,
  quote,
  schemaSource,
  tablesAfter,
  type Relocations,
  type Run,
} from '@litebus/storage-postgres/internal'
import type { ResolvedOptions } from '../options.ts'
import { adoptFunction, adoptionTable, auditIdDefault } from './adoption.ts'
import { fenced, fenceFunctions, fenceTriggers } from './fence.ts'
import { flushFunction, flushTriggers } from './flush.ts'
import {
  becomeOwner,
  createLayout,
  readLayout,
  readSource,
  readVersion,
  recordPartition,
  recordRelocations,
  schemaVersion,
} from './layout.ts'
import { namesOf, nodeRelation, schemaOfPartition, type Partition } from './names.ts'
import { stopSampling } from './sampling.ts'
import { stripStore } from './strip-store.ts'
import { copyShare, refuseOtherTables, retireStore } from './take-over.ts'

const begin = `begin isolation level read committed;
  set local idle_in_transaction_session_timeout = '1min';
  set local search_path = pg_catalog, pg_temp;
  set local citus.multi_shard_modify_mode = sequential;
  set local citus.create_object_propagation = immediate;
  set local citus.enable_ddl_propagation = on;
  set local citus.enable_schema_based_sharding = off;
  set local citus.use_citus_managed_tables = off;
  set local citus.enable_unsafe_triggers = on`

/**
 * Installs a partition in one distributed transaction, unless it exists. Its functions and triggers are created through
 * Citus, which also gives them to nodes that are added later.
 */
export async function installPartition(
  run: Run,
  options: ResolvedOptions,
  partition: Partition,
): Promise<void> {
  const { base, name } = partition
  const { partitions } = options
  const schema = schemaOfPartition(base, name)
  await beginLocked(run, base)
  const layout = await readLayout(run, base, partitions)
  if (layout.has(name)) {
    await run('rollback', [])
    return
  }
  const source = layout.size === 0 ? await beginLayout(run, options, base) : await readSource(run, base)
  await becomeOwner(run, base)
  await run(`create schema ${quote(schema)}`, [])

  await run('set local citus.enable_ddl_propagation = off', [])
  await run(schemaSource.installation(schema), [])
  const { tables, triggers, nodeRelations } = await stripStore(run, partition)
  await run(adoptionTable(quote(schema), source !== undefined), [])
  await run('set local citus.enable_ddl_propagation = on', [])

  await run('select citus_schema_distribute($1::text::regnamespace)::text', [quote(schema)])
  const relocations = await readShards(run, schema)
  for (const relation of nodeRelations.keys()) relocations.set(relation, nodeRelation(partition, relation))
  const names = namesOf(schema, relocations)
  // `migration` is written only through Citus.
  const written = tables.filter((table) => table !== 'migration')
  if (source !== undefined) {
    await refuseOtherTables(run, source, [...tables, ...nodeRelations.keys()])
    await copyShare(run, partition, { source, tables: written, partitions })
  }
  // One by one, since Citus sends workers the whole text of a query that creates a trigger.
  for (const text of [
    ...fenceFunctions(names),
    adoptFunction(names, [...nodeRelations.values()]),
    ...auditIdDefault(names),
    ...fencedFunctions(schema, relocations),
    ...triggers,
    ...fenceTriggers(names, written),
    flushFunction(names),
    ...flushTriggers(names, written),
  ])
    await run(text, [])
  await revokeFromPublic(run, schema)
  await schemaSource.storeManifest(run, schema)
  await recordPartition(run, partition, { partitions, relocations, source })
  await run('commit', [])
}

/** Brings an installed partition to the current version in one distributed transaction, unless it has that version. */
export async function upgradePartition(
  run: Run,
  partition: Partition,
  relocations: Relocations,
): Promise<void> {
  const schema = schemaOfPartition(partition.base, partition.name)
  await beginLocked(run, partition.base)
  const version = await readVersion(run, partition)
  if (version < schemaVersion) {
    await becomeOwner(run, partition.base)
    // A request for a table lock on the partition's node blocks its traffic, so it must not wait for a long transaction.
    await run(`set local citus.propagate_set_commands = local`, [])
    await run(`set local lock_timeout = '1s'`, [])
    const placed = await placeNewTables(run, partition, version, relocations)
    for (const text of movableUpgrade(schema, version, fencedFunctions(schema, placed))) await run(text, [])
    await stopSampling(run, schema)
    await revokeFromPublic(run, schema)
    await schemaSource.storeManifest(run, schema)
  }
  await run('commit', [])
}

/** Citus cannot change all properties of a distributed table, so each is built in the base schema, and distributed by its move. */
async function placeNewTables(
  run: Run,
  partition: Partition,
  version: number,
  relocations: Relocations,
): Promise<Relocations> {
  const { base, name } = partition
  const schema = schemaOfPartition(base, name)
  const names = namesOf(schema, relocations)
  for (const [table, statements] of tablesAfter(base, version).filter(([one]) => !relocations.has(one)))
    for (const text of [
      ...statements,
      `alter table ${quote(base)}.${quote(table)} set schema ${quote(schema)}`,
      ...fenceTriggers(names, [table]),
      ...flushTriggers(names, [table]),
    ])
      await run(text, [])
  const placed = new Map([...relocations, ...(await readShards(run, schema))])
  await recordRelocations(run, partition, placed)
  return placed
}

async function beginLocked(run: Run, base: string): Promise<void> {
  await run(begin, [])
  await run(`select pg_advisory_xact_lock(hashtextextended('litebus citus ' || $1, 0))::text`, [base])
}

function fencedFunctions(schema: string, relocations: Relocations): readonly string[] {
  const names = namesOf(schema, relocations)
  return schemaSource.functions(schema, relocations).map((statement) => fenced(names, statement))
}

/** Takes the functions that run as their owner from PUBLIC, including those of the fence. */
async function revokeFromPublic(run: Run, schema: string): Promise<void> {
  const rows = await run(
    'select oid::regprocedure::text from pg_proc where pronamespace = $1::text::regnamespace and prosecdef',
    [quote(schema)],
  )
  await run(`revoke execute on function ${rows.flat().join(', ')} from public`, [])
}

/** Creates the layout, and returns the schema of the store to take over, if any. */
async function beginLayout(run: Run, options: ResolvedOptions, base: string): Promise<string | undefined> {
  const source = options.takeOver ? await retireStore(run, base, options.partitions) : undefined
  await createLayout(run, base, options.schema !== undefined || source !== undefined)
  return source
}

/** The names of the shards of a schema. Citus also appends a shard's id to the names of its triggers. */
async function readShards(run: Run, schema: string): Promise<Map<string, string>> {
  const rows = await run(
    `select name, format('%I.%I', $1::text, name || '_' || s.shardid)
    from pg_dist_shard s join pg_class c on c.oid = s.logicalrelid,
      unnest(array[c.relname::text] || case when c.relname = 'saga_job' then array['saga_report_plain'] end) name
    where c.relnamespace = $1::text::regnamespace`,
    [schema],
  )
  return new Map(rows.map(([name, shard]) => [String(name), String(shard)]))
}
