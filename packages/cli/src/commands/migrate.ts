import { errorType } from '@litebus/core/internal'
import { openDatabase, openPostgres, type Migratable } from '../storages.ts'
import type { ExportedStorage } from '../exported-storage.ts'
import type { PartitionedStorage } from '../partitions/storage.ts'
import type { Settings } from '../settings.ts'
import { json as toJson, plain, warningsTo, type Terminal } from '../terminal.ts'
import { UsageError } from '../usage-error.ts'

interface MigrateOptions {
  readonly json: boolean
  readonly sql: boolean
}

/** Migrates the schema to this package's version, or prints the SQL to do so. */
export async function migrate(
  settings: Settings,
  terminal: Terminal,
  options: MigrateOptions,
): Promise<boolean | void> {
  const { exported } = settings
  if (exported?.partitions !== undefined)
    return migratePartitions({ ...exported, partitions: exported.partitions }, terminal, options)
  if (exported !== undefined) return migrateExported(exported, terminal, options)
  if (options.sql && settings.database === undefined) {
    // A storage connects on first use, so this placeholder is never contacted.
    await using offline = await openPostgres({ ...settings, database: 'postgres://' })
    terminal.out(
      `-- No database was given: this script is for a new installation.\n${offline.schema.installationSql()}`,
    )
    return
  }
  await using storage = await openDatabase(settings, warningsTo(terminal))
  await migrateSchema(storage.schema, terminal, options)
}

/** Migrates the single store of a module. Only a schema with the members of PostgreSQL's and MySQL's tells its versions and its SQL. */
async function migrateExported(
  { schema, claim }: ExportedStorage,
  terminal: Terminal,
  { json, sql }: MigrateOptions,
): Promise<void> {
  if (schema === undefined)
    throw new UsageError(
      'expected a storage with schema.migrate, found one without: create its tables as its documentation says',
    )
  await claim?.locate()
  if ('version' in schema && 'sql' in schema)
    return migrateSchema(schema as Migratable, terminal, { json, sql })
  if (sql) throw new UsageError('expected a storage that prints its SQL, found one that does not: omit --sql')
  await schema.migrate()
  terminal.out(json ? toJson({}) : 'The schema is up to date.')
}

/** Migrates each partition that answers, and returns whether all did. */
async function migratePartitions(
  { partitions, partitionView }: PartitionedStorage,
  terminal: Terminal,
  { json, sql }: MigrateOptions,
): Promise<boolean> {
  const stores = [...partitions.stores].filter(([name]) => name === (partitionView?.only ?? name))
  if (sql && stores.length > 1)
    throw new UsageError(
      'expected --partition NAME with --sql, found none: each database gets its own script',
    )
  const results: object[] = []
  let failures = 0
  // All versions are read first, since on Citus the migration of one partition installs the others too.
  const found = stores.map(([name, { schema, claim }]) => ({
    name,
    schema,
    version: Promise.resolve(claim?.locate()).then(() => schema.version()),
  }))
  await Promise.allSettled(found.map(({ version }) => version))
  for (const { name, schema, version } of found)
    try {
      const { installed } = await version
      if (sql) terminal.out(await schema.sql())
      else if (json) results.push({ name, ...(await upgrade(schema, installed)) })
      else terminal.out(`Partition ${name}: ${describe(await upgrade(schema, installed))}`)
    } catch (error) {
      if (stores.length === 1) throw error
      failures += 1
      results.push({ name, error: errorType(error) })
      terminal.err(plain(`Partition ${name} was not migrated: ${String(error)}`))
    }
  if (json && !sql) terminal.out(toJson({ partitions: results }))
  return failures === 0
}

/** Like {@link migrate}, for any installation. */
export async function migrateSchema(
  schema: Migratable,
  terminal: Terminal,
  { json, sql }: MigrateOptions,
): Promise<void> {
  if (sql) {
    terminal.out(await schema.sql())
    return
  }
  terminal.out((json ? toJson : describe)(await upgrade(schema, (await schema.version()).installed)))
}

type Versions = Record<'before' | 'after', number>

async function upgrade(schema: Migratable, before: number): Promise<Versions> {
  return { before, after: (await schema.migrate()).installed }
}

function describe({ before, after }: Versions): string {
  return before === after
    ? `The schema has version ${String(after)} already.`
    : `The schema went from version ${String(before)} to ${String(after)}.`
}
