import { silentLogger, StoreUnavailableError } from '@litebus/core'
import { optional, resolveOptions, type OptionShape, type SchemaInfo } from '@litebus/core/adapter'
import type { Database } from '../database/database.ts'
import type { Names } from '../sql/names.ts'
import type { Run } from '../sql/statement.ts'
import { refuseCitusLayout } from './citus.ts'
import { findDrift } from './drift.ts'
import { readInstalled, versionError } from './installed.ts'
import { readManifest, storeManifestsSql } from './manifest.ts'
import { lockNewSchema, migrationScript, migrationStatements } from './migration-plan.ts'
import { migrations as released } from './migrations.ts'
import type { Migration } from './migration.ts'
import { repairSequences, sequenceFaults } from './sequences.ts'
import { refuseServer } from './server.ts'
import { readTables } from './table-locks.ts'
import { yieldingTransaction, type LockWaiting } from './yielding-transaction.ts'

/** What a validation found. */
export interface SchemaValidation {
  /** True when the installed schema is one that this package works with, and nobody has changed it. */
  readonly valid: boolean
  /** Every difference, one sentence each, with the name of the object. */
  readonly faults: readonly string[]
}

/** Options of {@link SchemaManager.migrate}. */
export interface MigrateOptions {
  /**
   * For service startup: instead of throwing `StoreUnavailableError`, logs the cause and retries until it succeeds or
   * the storage is closed.
   * @defaultValue false
   */
  readonly wait?: boolean
}

const migrateShape: OptionShape<MigrateOptions> = { wait: optional.kind('boolean?', false) }

/** Fills in the defaults. Ignores other properties, since `then(migrate)` passes an unrelated value. */
export function resolveMigrateOptions(given: MigrateOptions | null | undefined): Required<MigrateOptions> {
  const own: MigrateOptions = given?.wait == null ? {} : { wait: given.wait }
  return resolveOptions<MigrateOptions, never>('migrate', own, { shape: migrateShape }).options
}

/** Installs and checks the schema of one installation, and returns the SQL of its migrations. */
export interface SchemaManager {
  /**
   * Brings the schema to the expected version, and sequences ahead of their tables; safe when any number of instances
   * start at once. It waits up to `maintenanceTimeoutMs` for long transactions on its tables, such as a backup, and lets
   * other traffic continue meanwhile.
   *
   * The overload without options allows use as a callback that receives another argument, as in `then(migrate)`.
   *
   * @throws StoreUnavailableError when the schema is newer, its tables are not of this package, or the server is not
   * PostgreSQL 15 or later with a database in UTF-8; nothing is touched.
   */
  migrate: (() => Promise<SchemaInfo>) & ((options?: MigrateOptions) => Promise<SchemaInfo>)
  /** Compares the functions with those of this package, and all other objects with what was migrated. */
  validate(): Promise<SchemaValidation>
  /** The SQL that `migrate` would run now, for review or for another tool. */
  sql(): Promise<string>
  /** The SQL of a fresh installation, without asking the database. */
  installationSql(): string
  /** Installed and expected version. */
  version(): Promise<SchemaInfo>
}

/** A schema manager that does not wait for an unavailable database. */
export type PlainSchemaManager = Omit<SchemaManager, 'migrate'> & {
  migrate(waiting?: LockWaiting): Promise<SchemaInfo>
}

/**
 * Builds the schema manager of an installation, with the migrations of this package. An older package still works with
 * a schema whose newer migrations are all additive. With `acceptsIndexes`, `validate` accepts indexes that others have added.
 */
export function createSchemaManager(
  database: Database,
  names: Names,
  migrations: readonly Migration[] = released,
  { acceptsIndexes = false }: { readonly acceptsIndexes?: boolean } = {},
): PlainSchemaManager {
  const read: Run = (text, values) => database.read('read the schema', text, values)
  const expected = migrations.at(-1)?.version ?? 0
  return {
    version: async () => ({ installed: (await readInstalled(read, names)).version, expected }),
    migrate: (waiting = { logger: silentLogger, limitMs: 60_000 }) =>
      yieldingTransaction(database, waiting, async (run, lock) => {
        await run('select pg_advisory_xact_lock($1::bigint)', [names.migrationLock])
        await run(`select ${lockNewSchema(names)}`, [])
        await refuseServer(run)
        const found = await readInstalled(run, names)
        const tooNew = found.oldest > expected && versionError(found, expected, names)
        if (tooNew) throw tooNew
        if (found.version === 0) await refuseCitusLayout(run, names)
        const restored = found.version === 0 ? await restoredVersion(run, names, migrations) : 0
        if (found.version + restored === 0) refuseForeign(await readManifest(run, names, migrations), names)
        // With every table locked beforehand, no statement of any migration waits for one while it blocks others.
        else if (found.version + restored < expected)
          await lock(await readTables(run, names, migrations.slice(0, found.version + restored)))
        for (const text of migrationStatements(names, migrations, { recorded: found.version, restored }))
          await run(text, [])
        await keepManifests(run, names, migrations)
        await repairSequences(run, names)
        return { installed: Math.max(found.version, expected), expected }
      }),
    async validate() {
      const installed = await readInstalled(read, names)
      const fault = versionError(installed, expected, names)?.message
      if (fault !== undefined) return { valid: false, faults: [fault] }
      const [row] = await read(`select manifest from ${names.migration} where version = $1::integer`, [
        String(expected),
      ])
      if (row?.[0] == null) {
        return {
          valid: false,
          faults: ['the manifest is missing: migrate once to record what was installed by hand'],
        }
      }
      const manifest = JSON.parse(row[0]) as Record<string, string>
      // A newer package has installed its own functions, and those of a movable store are rewritten.
      const hasOwnFunctions = installed.version === expected && !names.isMovable
      const faults = [
        ...(await findDrift(read, names, migrations, { manifest, hasOwnFunctions, acceptsIndexes })),
        ...(await sequenceFaults(read, names)),
      ]
      return { valid: faults.length === 0, faults }
    },
    async sql() {
      const { version } = await readInstalled(read, names)
      const restored = version === 0 ? await restoredVersion(read, names, migrations) : 0
      return migrationScript(names, migrations, { recorded: version, restored })
    },
    installationSql: () => migrationScript(names, migrations),
  }
}

/** The version of a schema whose migration table is empty, as after restoring `pg_dump --schema-only`; otherwise 0. */
async function restoredVersion(run: Run, names: Names, migrations: readonly Migration[]): Promise<number> {
  const found = await readManifest(run, names, migrations)
  const has = (kind: string, name: string): boolean => found.has(`${kind} ${names.prefix}${name}`)
  return has('column', 'migration.manifest')
    ? (migrations.findLast(({ marker }) => marker !== undefined && has(...marker))?.version ?? 0)
    : 0
}

function refuseForeign(found: ReadonlyMap<string, string>, names: Names): void {
  const strangers = [...found.keys()].filter(
    (name) => name.startsWith('table ') && !name.endsWith('migration'),
  )
  if (strangers.length > 0) {
    throw new StoreUnavailableError(
      `expected schema "${names.schemaName}" without tables of these names, found ${strangers.join(', ')}: ` +
        'choose another schema or table prefix',
    )
  }
}

/** Stores the manifests that are missing, as after a script of an earlier release that was applied only in part. */
async function keepManifests(run: Run, names: Names, migrations: readonly Migration[]): Promise<void> {
  const missing = await run(`select 1::text from ${names.migration} where manifest is null`, [])
  if (missing.length > 0) await run(storeManifestsSql(names, migrations, 'missing'), [])
}
