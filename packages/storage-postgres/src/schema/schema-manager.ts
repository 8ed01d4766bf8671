import { silentLogger, StoreUnavailableError } from '@litebus/core'
import {
  definedOptions,
  optional,
  resolveOptions,
  type OptionShape,
  type SchemaInfo,
} from '@litebus/core/adapter'
import type { Database, Run } from '../database/database.ts'
import { refuseCitusLayout } from './citus.ts'
import { keepTablesLocal } from './current/citus-marker.ts'
import { compareManifests, readManifest, storeManifestSql } from './manifest.ts'
import { readInstalled, versionFault } from './installed.ts'
import { keepOwnerSql } from './keep-owner.ts'
import { migrations as released, type Migration } from './migrations.ts'
import { literal, type Names } from './names.ts'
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
  const own = definedOptions<MigrateOptions>({ wait: given?.wait ?? undefined })
  return resolveOptions<MigrateOptions, never>('migrate', own, { shape: migrateShape }).options
}

/** Installs, checks and explains the schema of one installation. */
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
  /** Compares what is installed with what was migrated, object by object. */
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
 * a schema whose newer migrations are all additive.
 */
export function createSchemaManager(
  database: Database,
  names: Names,
  migrations: readonly Migration[] = released,
): PlainSchemaManager {
  const read: Run = (text, values) => database.read('read the schema', text, values)
  const expected = migrations.at(-1)?.version ?? 0
  return {
    version: async () => ({ installed: (await readInstalled(read, names)).version, expected }),
    migrate: (waiting = { logger: silentLogger, limitMs: 60_000 }) =>
      yieldingTransaction(database, waiting, async (run, lock) => {
        await run('select pg_advisory_xact_lock($1::bigint)', [names.migrationLock])
        await refuseServer(run)
        const found = await readInstalled(run, names)
        if (found.oldest > expected)
          throw new StoreUnavailableError(String(versionFault(found, expected, names)))
        if (found.version === 0) await refuseCitusLayout(run, names)
        const restored = found.version === 0 ? await restoredVersion(run, names, migrations) : 0
        if (found.version + restored === 0) refuseForeign(await readManifest(run, names, migrations), names)
        // With every table locked beforehand, no statement of any migration waits for one while it blocks others.
        else if (found.version + restored < expected)
          await lock(await readTables(run, names, migrations.slice(0, found.version + restored)))
        for (const text of statementsFrom(migrations, { recorded: found.version, restored }, names))
          await run(text, [])
        await keepManifests(run, names, migrations)
        await repairSequences(run, names)
        return { installed: Math.max(found.version, expected), expected }
      }),
    async validate() {
      const fault = versionFault(await readInstalled(read, names), expected, names)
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
      const kept = JSON.parse(row[0]) as Record<string, string>
      const faults = [
        ...compareManifests(new Map(Object.entries(kept)), await readManifest(read, names, migrations)),
        ...(await sequenceFaults(read, names)),
      ]
      return { valid: faults.length === 0, faults }
    },
    async sql() {
      const { version } = await readInstalled(read, names)
      const restored = version === 0 ? await restoredVersion(read, names, migrations) : 0
      return script(statementsFrom(migrations, { recorded: version, restored }, names))
    },
    installationSql: () => installationSql(names, migrations),
  }
}

/** The script of a fresh installation. */
export function installationSql(names: Names, migrations: readonly Migration[]): string {
  return script(statementsFrom(migrations, { recorded: 0, restored: 0 }, names))
}

/** The version of a schema whose migration table is empty, as after restoring `pg_dump --schema-only`; otherwise 0. */
async function restoredVersion(run: Run, names: Names, migrations: readonly Migration[]): Promise<number> {
  const found = await readManifest(run, names, migrations)
  const has = (column = ''): boolean => found.has(`column ${names.prefix}${column}`)
  return has('migration.manifest') ? (migrations.findLast(({ marker }) => has(marker))?.version ?? 0) : 0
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

/** Migrations up to `restored` are only recorded, since their objects exist. */
function statementsFrom(
  migrations: readonly Migration[],
  { recorded, restored }: { readonly recorded: number; readonly restored: number },
  names: Names,
): readonly string[] {
  const pending = migrations.filter((migration) => migration.version > recorded)
  if (pending.length === 0) return []
  const first =
    recorded + restored > 0
      ? []
      : [
          // A role that may not create schemas can still use one that is there.
          `do $litebus$ begin
  if not exists (select 1 from pg_catalog.pg_namespace where nspname = ${literal(names.schemaName)}) then
    create schema ${names.schema};
  end if;
end $litebus$`,
          `create table ${names.migration} (
  version integer primary key,
  name text not null,
  applied_at timestamptz not null default clock_timestamp(),
  manifest text
)`,
        ]
  return [
    keepTablesLocal,
    ...first,
    ...pending.flatMap((migration) => [
      ...(migration.version > restored ? migration.statements(names) : []),
      recordSql(migrations, migration, names),
    ]),
    ...(recorded + restored > 0 ? [keepOwnerSql(names, migrations)] : []),
    // One manifest per version, since each package validates only the objects that it knows.
    ...migrations.map((_, index) => storeManifestSql(names, migrations.slice(0, index + 1))),
  ]
}

function recordSql(migrations: readonly Migration[], { version, name }: Migration, names: Names): string {
  const values = `${String(version)}, ${literal(name)}`
  return version === 1
    ? `insert into ${names.migration} (version, name) values (${values})`
    : `insert into ${names.migration} (version, name, oldest) values (${values}, ${String(oldestFor(migrations, version))})`
}

/** The oldest version whose package can work with the schema of a version: the last one that was not additive. */
function oldestFor(migrations: readonly Migration[], version: number): number {
  const breaking = migrations.filter(
    (migration) => migration.version <= version && migration.isAdditive !== true,
  )
  return breaking.at(-1)?.version ?? version
}

/** Stores the manifests that are missing, as after a script that was applied only in part. */
async function keepManifests(run: Run, names: Names, migrations: readonly Migration[]): Promise<void> {
  for (const [index, migration] of migrations.entries()) {
    const [missing] = await run(
      `select 1::text from ${names.migration} where version = $1::integer and manifest is null`,
      [String(migration.version)],
    )
    if (missing !== undefined) await run(storeManifestSql(names, migrations.slice(0, index + 1)), [])
  }
}

function script(statements: readonly string[]): string {
  return statements.map((text) => `${text};\n`).join('\n')
}
