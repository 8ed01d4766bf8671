import { silentLogger, type Logger } from '@litebus/core'
import type { SchemaManager } from '@litebus/storage-postgres'
import { openStorage } from '../connections.ts'
import type { Settings } from '../settings.ts'
import { json as toJson, type Terminal } from '../terminal.ts'

interface MigrateOptions {
  readonly json: boolean
  readonly sql: boolean
}

/** Migrates the schema to this package's version, or prints the SQL to do so. */
export async function migrate(
  settings: Settings,
  terminal: Terminal,
  { json, sql }: MigrateOptions,
): Promise<void> {
  if (sql && settings.database === undefined) {
    // A storage connects on first use, so this placeholder is never contacted.
    await using offline = openStorage({ ...settings, database: 'postgres://' })
    terminal.out(
      `-- No database was given: this script is for a new installation.\n${offline.schema.installationSql()}`,
    )
    return
  }
  await using storage = openStorage(settings, warningsTo(terminal))
  await migrateSchema(storage.schema, terminal, { json, sql })
}

/** A logger that prints what a migration waits for. */
export function warningsTo(terminal: Terminal): Logger {
  return {
    ...silentLogger,
    warn(text, fields = {}) {
      terminal.err(`${text} ${toJson(fields)}`)
    },
  }
}

/** Like {@link migrate}, for any installation. */
export async function migrateSchema(
  schema: SchemaManager,
  terminal: Terminal,
  { json, sql }: MigrateOptions,
): Promise<void> {
  if (sql) {
    terminal.out(await schema.sql())
    return
  }
  const before = await schema.version()
  const after = await schema.migrate()
  if (json) terminal.out(toJson({ before: before.installed, after: after.installed }))
  else if (before.installed === after.installed)
    terminal.out(`The schema has version ${String(after.installed)} already.`)
  else terminal.out(`The schema went from version ${String(before.installed)} to ${String(after.installed)}.`)
}
