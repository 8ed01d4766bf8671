import type { PartitionPlace, PartitionRecord } from '@litebus/core/adapter'
import type { Database } from '../database/database.ts'
import { sqlStateOf } from '../errors/translate-error.ts'
import type { Names } from '../sql/names.ts'
import { textArray, type Run } from '../sql/statement.ts'
import type { PartitionBinding } from './binding.ts'
import { auditRemoval, createPartitionSplit } from './split.ts'
import { countUnplaced, findUnplaced, forgetTenant, recordTenantsOfRows, stateOfTenant } from './tenants.ts'
import { mayBePartition, type PartitionWatch } from './watch.ts'

interface Parts {
  readonly database: Database
  /** The same database with a longer statement timeout. */
  readonly maintenance: Database
  readonly names: Names
  readonly binding: PartitionBinding
  readonly watch: PartitionWatch
  readonly migrated: () => Promise<void>
}

/** Creates the record of a partition. */
export function createPartitionRecord({
  database,
  maintenance,
  names,
  binding,
  watch,
  migrated,
}: Parts): PartitionRecord {
  const read: Run = async (text, values) => {
    await migrated()
    return database.read('read the schema', text, values)
  }
  const readKept: Run = (text, values) => database.read('read the kept messages', text, values)
  const write: Run = (text, values) => database.run('record the partition', text, values)
  const readPlace = async (): Promise<PartitionPlace | undefined> => {
    const [row] = await read(
      `select name, home, to_json(partitions)::text, to_json(vacant)::text from ${names.partition}`,
      [],
    )
    if (row === undefined) return undefined
    const [partitions = [], vacant = []] = row
      .slice(2)
      .map((list) => (JSON.parse(String(list)) as string[]).sort())
    return { name: String(row[0]), home: String(row[1]), partitions, ...(vacant.length > 0 && { vacant }) }
  }
  const readIfPermitted: PartitionRecord['read'] = () =>
    readPlace().catch(async (error: unknown) => {
      const isDenied = error instanceof Error && sqlStateOf(error.cause) === '42501'
      if (isDenied && (await read(`select ${mayBePartition(names)}`, []))[0]?.[0] === 'false')
        return undefined
      throw error
    })
  return {
    bind: binding.bind,
    read: readIfPermitted,
    async readIfSeen({ beforeChange }) {
      if (beforeChange) {
        await migrated()
        await watch.refresh(read)
      }
      return watch.hasSeen() ? readIfPermitted() : undefined
    },
    split: createPartitionSplit(maintenance, names),
    async record(place) {
      const { name, home } = place
      const partitions = [...new Set([name, ...place.partitions])]
      const vacant = partitions.filter((one) => one !== name && place.vacant?.includes(one) === true)
      const found = await readPlace()
      const isKnown = (one: string): boolean =>
        found?.partitions.includes(one) === true &&
        (vacant.includes(one) || found.vacant?.includes(one) !== true)
      if (found && (found.name !== name || found.home !== home || partitions.every(isKnown))) return found
      // An only partition also accepts the writes of a single store, which record no tenants.
      if (found === undefined || found.partitions.length === 1) await recordTenantsOfRows(maintenance, names)
      await write(
        `insert into ${names.partition} as p (name, home, partitions, vacant) values ($1, $2, $3::text[], $4::text[])
        on conflict (is_only) do update set
          partitions = array(select distinct unnest(p.partitions || excluded.partitions)),
          vacant = array(
            select unnest(p.vacant || excluded.vacant)
            except (select unnest(p.partitions) except select unnest(p.vacant))
            except (select unnest(excluded.partitions) except select unnest(excluded.vacant)))
          where p.name = excluded.name and p.home = excluded.home`,
        [name, home, textArray(partitions), textArray(vacant)],
      )
      return (await readPlace()) ?? place
    },
    countUnplaced: () => countUnplaced(readKept, names),
    findUnplaced: (tenants) => findUnplaced(readKept, names, tenants),
    stateOf: (tenantId) =>
      stateOfTenant((text, values) => maintenance.read('read a tenant', text, values), names, tenantId),
    forget: (tenantId, note) =>
      maintenance.transaction('forget a tenant', async (run) => {
        const outcome = await forgetTenant(run, names, tenantId)
        if (outcome === 'forgotten') await auditRemoval(run, names, note)
        return outcome
      }),
    remove: (name, note) =>
      maintenance.transaction('remove a partition', async (run) => {
        await run(`delete from ${names.partition} where name = $1`, [name])
        await run(
          `update ${names.partition} set partitions = array_remove(partitions, $1), vacant = array_remove(vacant, $1)`,
          [name],
        )
        await auditRemoval(run, names, note)
      }),
    async tenants({ after = '', limit, withinMs }) {
      const rows = await read(
        `select distinct tenant from ${names.partitionTenant}
        where tenant > $1 and ($3::float8 is null or recorded_at >= now() - $3::float8 * interval '1 millisecond')
        order by tenant limit $2`,
        [after, limit, withinMs ?? null],
      )
      return rows.map(([tenant]) => String(tenant))
    },
  }
}
