/*
 * The first partition's installation retires a single store by renaming its schema. Each partition then copies its share
 * in the transaction that installs it, before it has triggers. To the partition, that is a move: adoption does the rest.
 */
import { owningTenant, quote, schemaSource, type Run } from '@litebus/storage-postgres/internal'
import { refuse } from '../cluster/checks.ts'
import { homePartition, partitionOfSql } from '../tenant-hash.ts'
import { schemaOfPartition, type Partition } from './names.ts'

/** Ends all writes to the single store in `base`, once its open transactions have ended. Returns its new schema. */
export async function retireStore(run: Run, base: string, partitions: number): Promise<string> {
  const schema = quote(base)
  const tables = (await relationsOf(run, base)).filter((table) => table !== 'citus_marker')
  if (!tables.includes('inbox_queue'))
    refuse(
      `expected a store to take over in schema "${base}", found none; set schema to that of the store, which must be on the coordinator and have no tablePrefix, or omit takeOver`,
    )
  await run(
    `lock table ${tables.map((table) => `${schema}.${quote(table)}`).join(', ')} in exclusive mode`,
    [],
  )
  const [[version] = []] = await run(`select max(version)::text from ${schema}.migration`, [])
  if (Number(version) !== schemaSource.version)
    refuse(
      `expected the store in schema "${base}" to be of version ${String(schemaSource.version)}, found ${String(version)}; migrate it with the same packages first`,
    )
  const [[partition] = []] = await run(`select name from ${schema}.partition`, [])
  if (partition !== undefined)
    refuse(
      `expected a single store in schema "${base}", found partition ${String(partition)}; only a store without partitions can be taken over`,
    )
  await refuseSeparatedJobs(run, schema, partitions)
  const retired = `${base}_single`
  await run(`alter schema ${schema} rename to ${quote(retired)}`, [])
  return retired
}

/** A job reports to its saga only within one store. */
async function refuseSeparatedJobs(run: Run, schema: string, partitions: number): Promise<void> {
  const [[saga, job] = []] = await run(
    `select j.tenant, m.tenant as of_job from ${schema}.saga_job j join ${schema}.inbox_message m on m.id = j.id
    where ${partitionOfSql('j.tenant', '$1::integer')} <> ${partitionOfSql('m.tenant', '$1::integer')} limit 1`,
    [partitions],
  )
  if (saga !== undefined)
    refuse(
      `expected each saga to stay with its jobs, found a saga of tenant ${JSON.stringify(saga)} that waits for a job of tenant ${JSON.stringify(job)} in another partition; let the job finish first`,
    )
}

/** Refuses to retire the tables of an application with the store. */
export async function refuseOtherTables(run: Run, source: string, own: readonly string[]): Promise<void> {
  const others = (await relationsOf(run, source)).filter((table) => !own.includes(table))
  if (others.length > 0)
    refuse(
      `expected only the tables of LiteBus in the schema of the store to take over, found also ${others.join(', ')}; move them to another schema`,
    )
}

/** Copies the rows of a partition from the retired store in `source`. */
export async function copyShare(
  run: Run,
  { base, name }: Partition,
  { source, tables, partitions }: Share,
): Promise<void> {
  const [from, to] = [quote(source), quote(schemaOfPartition(base, name))]
  for (const table of tables) {
    const [[columns] = []] = await run(
      `select string_agg(quote_ident(attname), ', ') from pg_attribute
      where attrelid = $1::text::regclass and attnum > 0 and not attisdropped`,
      [`${to}.${quote(table)}`],
    )
    const tenant = owningTenant(table, (one) => `${from}.${quote(one)}`)
    await run(
      `insert into ${to}.${quote(table)} (${String(columns)}) select ${String(columns)} from ${from}.${quote(table)} m
      where coalesce(${partitionOfSql(tenant, '$1::integer')}, $2::text) = $2::text`,
      [partitions, name],
    )
  }
  // An unfinished replay continues in all partitions, whose counts are added.
  if (name !== homePartition) await run(`update ${to}.replay set queued = 0, blocked = 0, deleted = 0`, [])
}

interface Share {
  readonly source: string
  readonly tables: readonly string[]
  readonly partitions: number
}

async function relationsOf(run: Run, schema: string): Promise<string[]> {
  const rows = await run(
    `select c.relname::text from pg_class c join pg_namespace n on n.oid = c.relnamespace
    where n.nspname = $1 and c.relkind in ('r', 'p') and not relation_is_a_known_shard(c.oid) order by 1`,
    [schema],
  )
  return rows.map(([name]) => String(name))
}
