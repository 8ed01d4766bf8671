import type { Run } from '../database/statement.ts'
import { citusFunctions } from './current/citus-marker.ts'
import { currentFunctions } from './current/functions.ts'
import { readManifest } from './manifest.ts'
import { expectedVersion, migrations } from './migrations.ts'
import { namesOf, type Relocations } from './names.ts'
import { installationSql } from './schema-manager.ts'

/** The parts from which a movable store is installed. */
export interface SchemaSource {
  /** The last migration. */
  readonly version: number
  /** The script that installs an ordinary store. */
  installation(schema: string): string
  /** The statements that create its functions for relocated tables. Bodies are quoted with `$litebus$`. */
  functions(schema: string, relocations: Relocations): readonly string[]
  /** Records the installed objects as those that a validation expects. */
  storeManifest(run: Run, schema: string): Promise<void>
}

/** The schema of this package. */
export const schemaSource: SchemaSource = {
  version: expectedVersion,
  installation: (schema) => installationSql(namesOf(schema, ''), migrations),
  functions(schema, relocations) {
    const names = namesOf(schema, '', relocations)
    const forCoordinator = citusFunctions(names)
    return currentFunctions(names).filter((text) => !forCoordinator.includes(text))
  },
  async storeManifest(run, schema) {
    const names = namesOf(schema, '')
    const manifest = Object.fromEntries(await readManifest(run, names, migrations))
    await run(`update ${names.migration} set manifest = $1 where version = $2`, [
      JSON.stringify(manifest),
      expectedVersion,
    ])
  },
}
