/*
 * Installs and migrates the tables. MySQL commits each DDL statement by itself, so a migration is no transaction.
 * Instead, each step is one statement that can be repeated, and the number of finished steps is recorded after it. A
 * migration that was interrupted continues with the step that was running.
 *
 * A waiting DDL statement stalls every later statement on its table. So a step waits for a table for at most a second,
 * lets the other statements pass, and tries again.
 *
 * Instances of the previous release keep running during an upgrade, so a version only adds to the one before it. The
 * column `is_complete` says so: a package reads every value except 1 as "the version before this one is installed".
 */
import { OptionsError, StoreUnavailableError, systemClock, type Logger } from '@litebus/core'
import { notInstalledError, sleep, type SchemaInfo } from '@litebus/core/adapter'
import type { Database } from '../database/database.ts'
import { errors, ifBusy, ifServerSays } from '../errors/server-errors.ts'
import { nameOf } from '../sql/literals.ts'
import type { Names } from '../sql/names.ts'
import { integer, type Row, type Run } from '../sql/rows.ts'
import { fourthVersion } from './fourth-version.ts'
import { secondVersion } from './second-version.ts'
import { examineServer, type ServerFacts, type ServerFault } from './server.ts'
import { createTable, firstVersion } from './tables.ts'
import { thirdVersion } from './third-version.ts'

/** Installs the schema of one service, and returns the SQL of its migrations. */
export interface SchemaManager {
  /**
   * Brings the schema to the expected version. It can be interrupted and repeated, and any number of instances can call
   * it at once. If the schema is up to date, it needs no right to create tables.
   *
   * @throws OptionsError if the server or the tables would be unsafe; nothing is touched.
   * @throws StoreUnavailableError if the schema is too new for this package, or the server cannot be used now.
   */
  migrate(): Promise<SchemaInfo>
  /** The SQL that `migrate` would run now, for review or for another tool. */
  sql(): Promise<string>
  /** The SQL of a fresh installation, without asking the database. */
  installationSql(): string
  /** Installed and expected version. */
  version(): Promise<SchemaInfo>
}

/** The steps of each version, starting with version 1. Never change those of a released version. */
export type Migrations = readonly ((names: Names) => readonly string[])[]

/** The migrations of this package. */
export const released: Migrations = [firstVersion, secondVersion, thirdVersion, fourthVersion]

/** Dependencies of {@link createSchema}. */
export interface SchemaParts {
  readonly database: Database
  readonly maintenance: Database
  readonly names: Names
  readonly logger: Logger
  /** How long a migration waits for another one, or for a table. */
  readonly limitMs: number
  readonly closed: AbortSignal
  /** The option of that name. @defaultValue false */
  readonly singleWriter?: boolean
  /** @defaultValue those of this package */
  readonly migrations?: Migrations
}

/** The schema, as the stores use it. */
export interface Schema {
  readonly manager: SchemaManager
  /**
   * Resolves if the server is safe and the schema is up to date. After a success, it asks the server no more.
   *
   * @throws StoreUnavailableError
   */
  readonly ready: () => Promise<ServerFacts>
  /** Asks the server now whether this package can use the installed version. */
  readonly isUsable: () => Promise<boolean>
  /** Asks the server now, and logs nothing. */
  readonly inspect: (on: Database) => Promise<ServerFacts>
  /** Makes the next `ready` ask the server again. */
  readonly distrust: () => void
  /** @throws OptionsError if the server or the tables would be unsafe. */
  readonly refuseUnsafe: () => Promise<ServerFacts>
}

/** How far a migration has come. `steps` counts the finished steps of the version after `installed`. */
interface Progress {
  readonly installed: number
  readonly steps: number
  /** Set if packages that expect the version before `installed` can use the schema. */
  readonly servesPrevious?: boolean
}

/** The values of the column `is_complete`. */
const completion = { unfinished: 0, complete: 1, servesPrevious: 2 } as const

const doing = 'migrate the schema'
const textOf = ({ problem, remedy }: ServerFault): string => `${problem}: ${remedy}`
const pauseMs = 1000

export function createSchema(parts: SchemaParts): Schema {
  const { database, maintenance, names, logger, limitMs, closed, migrations = released } = parts
  const table = names.inbox.migration
  const expected = migrations.length
  const createLog = createTable(
    `${table} (version INT PRIMARY KEY, steps INT NOT NULL, is_complete TINYINT NOT NULL)`,
  )
  let checked: Promise<ServerFacts> | undefined
  const warned = new Set<string>()

  async function readProgress(read: (sql: string) => Promise<readonly Row[]>): Promise<Progress> {
    const [row] = await read(`SELECT * FROM ${table} ORDER BY version DESC LIMIT 1`).catch(
      ifServerSays([errors.noSuchTable], []),
    )
    if (row === undefined) return { installed: 0, steps: 0 }
    const [version, state] = [integer(row.version), integer(row.is_complete)]
    return state === completion.unfinished
      ? { installed: version - 1, steps: integer(row.steps) }
      : { installed: version, steps: 0, servesPrevious: state === completion.servesPrevious }
  }
  const progress = (): Promise<Progress> =>
    readProgress((sql) => database.read('read the version of the schema', sql))

  /** The statements that remain. Each step is followed by the statement that records it. */
  function remaining({ installed, steps: done }: Progress): readonly string[] {
    const statements = migrations.slice(installed).flatMap((migration, later) =>
      migration(names).flatMap((step, index, { length }) => {
        if (later === 0 && index < done) return []
        const version = installed + later + 1
        const complete = version === 1 ? completion.complete : completion.servesPrevious
        const values = [version, index + 1, index + 1 === length ? complete : completion.unfinished]
        return [step, `REPLACE INTO ${table} VALUES (${values.join(', ')})`]
      }),
    )
    return installed === 0 ? [createLog, ...statements] : statements
  }

  function versionError({ installed, servesPrevious = false }: Progress): Error | undefined {
    if (installed === expected || (servesPrevious && installed === expected + 1)) return undefined
    const problem = `expected schema version ${String(expected)} in the tables ${names.prefix}* of the database ${names.database}, found ${installed === 0 ? 'none' : `version ${String(installed)}`}`
    return installed > expected
      ? new StoreUnavailableError(`${problem}: update @litebus/storage-mysql`)
      : notInstalledError(
          problem,
          'migrate first, with `litebus migrate`, storage.schema.migrate() or a bus that has migrate: true',
        )
  }

  const warnOnce: Logger['warn'] = (message, ...fields) => {
    if (!warned.has(message)) logger.warn(message, ...fields)
    warned.add(message)
  }
  async function inspect(on: Database): Promise<ServerFacts> {
    const facts = await examineServer(on, names)
    return parts.singleWriter === true ? { ...facts, cluster: undefined } : facts
  }
  async function examine(): Promise<ServerFacts> {
    const facts = await inspect(database)
    if (facts.faults.length > 0) return facts
    if (facts.untransactional.length > 0)
      warnOnce(
        'a rollback does not undo writes to some tables of this database, such as MyISAM tables, so their rows can exist without their messages: convert them to InnoDB',
        { tables: facts.untransactional.slice(0, 20).join(', '), count: facts.untransactional.length },
      )
    return facts
  }
  async function refuseUnsafe(): Promise<ServerFacts> {
    const facts = await examine()
    if (facts.faults.length > 0) throw new OptionsError('mysqlStorage', facts.faults.map(textOf))
    return facts
  }
  async function check(): Promise<ServerFacts> {
    const facts = await examine()
    if (facts.faults.length > 0) throw new StoreUnavailableError(facts.faults.map(textOf).join('; '))
    const error = versionError(await progress())
    if (error !== undefined) throw error
    return facts
  }

  /** Calls `attempt` until it returns true. */
  async function patiently(attempt: () => Promise<boolean>, obstacle: string): Promise<void> {
    const until = performance.now() + limitMs
    for (let attempts = 1; !(await attempt()); attempts += 1) {
      if (performance.now() >= until || closed.aborted)
        throw new StoreUnavailableError(
          `Could not ${doing} within ${String(limitMs)} ms, because it had to wait for ${obstacle}`,
        )
      if (attempts === 5) logger.warn(`the migration waits for ${obstacle}`)
      await sleep(systemClock, pauseMs, closed)
    }
  }
  async function migrateAlone(run: Run): Promise<void> {
    // The server releases this lock when the session ends, so a killed migration blocks no other.
    const lock = `'litebus:migration:${nameOf(names.database, names.prefix)}'`
    const tryLock = async (): Promise<boolean> =>
      integer((await run(`SELECT GET_LOCK(${lock}, 5) AS is_held`)).rows[0]?.is_held) === 1
    await patiently(tryLock, 'the migration of another instance')
    try {
      for (const sql of remaining(await readProgress(async (query) => (await run(query)).rows)))
        await patiently(
          () => run(sql).then(() => true, ifBusy(false)),
          'a transaction or a lock that another session holds on the tables of LiteBus',
        )
    } finally {
      await run(`DO RELEASE_LOCK(${lock})`)
    }
  }

  const script = (statements: readonly string[]): string => statements.map((sql) => `${sql};\n`).join('\n')
  const manager: SchemaManager = {
    async migrate() {
      await refuseUnsafe()
      if ((await progress()).installed < expected) await maintenance.session(doing, migrateAlone)
      const reached = await progress()
      const error = versionError(reached)
      if (error !== undefined) throw error
      return { installed: reached.installed, expected }
    },
    sql: async () => script(remaining(await progress())),
    installationSql: () => script(remaining({ installed: 0, steps: 0 })),
    version: async () => ({ installed: (await progress()).installed, expected }),
  }
  return {
    manager,
    ready: () =>
      (checked ??= check().catch((error: unknown) => {
        checked = undefined
        throw error
      })),
    isUsable: async () => versionError(await progress()) === undefined,
    inspect,
    distrust: () => (checked = undefined),
    refuseUnsafe,
  }
}
