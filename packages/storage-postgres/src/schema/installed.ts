import { StoreUnavailableError } from '@litebus/core'
import { notInstalledError } from '@litebus/core/adapter'
import type { PartitionWatch } from '../partition/watch.ts'
import { literal, type Names } from '../sql/names.ts'
import type { Run } from '../sql/statement.ts'

/** What is installed. */
interface Installed {
  /** The last migration; 0 when there is none. */
  readonly version: number
  /** The oldest schema version whose package is compatible with the installed schema. */
  readonly oldest: number
}

/**
 * SQL that is true if the table `migration` exists. `to_regclass` would answer from the session's catalog cache, which is
 * stale after a wait for an advisory lock. Reading the catalog also refreshes that cache.
 */
export function hasMigrationTable({ schemaName, prefix }: Names): string {
  return `exists (select from pg_catalog.pg_tables where schemaname = ${literal(schemaName)} and tablename = ${literal(`${prefix}migration`)})`
}

/** Reads what is installed. The first version did not record which packages can work with it: only its own can. */
export async function readInstalled(run: Run, names: Names, watch?: PartitionWatch): Promise<Installed> {
  const [there] = await (watch?.along(run) ?? run)(`select ${hasMigrationTable(names)}::text`, [])
  // A movable store is installed, so a missing table means that this is another server. The next statement reports that.
  if (there?.[0] !== 'true' && !names.isMovable) return { version: 0, oldest: 0 }
  const [last] = await run(
    `select m.version::text, coalesce(pg_catalog.to_jsonb(m) ->> 'oldest', m.version::text) as oldest
    from ${names.migration} m order by m.version desc limit 1`,
    [],
  )
  return { version: Number(last?.[0] ?? 0), oldest: Number(last?.[1] ?? 0) }
}

/** Explains why a package that expects the given version cannot use the installed schema; undefined if it can. */
export function versionError(
  { version, oldest }: Installed,
  expected: number,
  { schemaName }: Names,
): Error | undefined {
  const found = `expected schema "${schemaName}" of version ${String(expected)}, found`
  if (version === 0)
    return notInstalledError(
      `${found} none`,
      'migrate first, with `schema.migrate()` of the storage, or start the bus',
    )
  if (oldest > expected)
    return new StoreUnavailableError(`${found} the newer ${String(oldest)}: update this package`)
  return version < expected ? notInstalledError(`${found} ${String(version)}`, 'migrate first') : undefined
}
