import { namesOf, type Relocations } from '../sql/names.ts'
import type { Run } from '../sql/statement.ts'
import { contentColumns } from './current/content-statistics.ts'
import { enqueueFunctions } from './current/enqueue.ts'
import { currentFunctions } from './current/functions.ts'
import { grantToReaders } from './grants.ts'
import { readManifest } from './manifest.ts'
import { migrationScript, recordSql, upgradeStatements } from './migration-plan.ts'
import { expectedVersion, migrations } from './migrations.ts'

/** The parts from which a movable store is installed. */
interface SchemaSource {
  /** The last migration. */
  readonly version: number
  /** The script that installs an ordinary store. */
  installation(schema: string): string
  /** The statements that create its functions for relocated tables. Bodies are quoted with `$litebus$`. */
  functions(schema: string, relocations: Relocations): readonly string[]
  /** The columns whose content must not be sampled for statistics, each with its quoted table. */
  contentColumns(schema: string): readonly (readonly [table: string, column: string])[]
  /** Records the installed objects as those that a validation expects. */
  storeManifest(run: Run, schema: string): Promise<void>
}

/** The schema of this package. */
export const schemaSource: SchemaSource = {
  version: expectedVersion,
  installation: (schema) => migrationScript(namesOf(schema, ''), migrations),
  functions(schema, relocations) {
    const names = namesOf(schema, '', relocations)
    return [...currentFunctions(names), ...enqueueFunctions(names), grantToReaders(names)]
  },
  contentColumns: (schema) => contentColumns(namesOf(schema, '')),
  async storeManifest(run, schema) {
    const names = namesOf(schema, '')
    // Citus cannot read the catalog in a statement that writes a distributed table.
    for (const [index, { version }] of migrations.entries()) {
      const manifest = Object.fromEntries(await readManifest(run, names, migrations.slice(0, index + 1)))
      await run(`update ${names.migration} set manifest = $1 where version = $2`, [
        JSON.stringify(manifest),
        version,
      ])
    }
  },
}

/** The tables that a movable store needs before its upgrade, each with the statements that create it in `schema`. */
export function tablesAfter(
  schema: string,
  from: number,
): readonly [name: string, statements: readonly string[]][] {
  return migrations
    .filter(({ version }) => version > from)
    .flatMap(({ tables }) => Object.entries(tables?.(namesOf(schema, '')) ?? {}))
}

/** The statements that upgrade a movable store from an earlier version, with the given functions. Tables have their usual names. */
export function movableUpgrade(
  schema: string,
  from: number,
  functions: readonly string[],
): readonly string[] {
  const names = namesOf(schema, '', new Map())
  return [...upgradeStatements(names, migrations, { from, functions }), recordSql(names, migrations, from)]
}
