import { StoreUnavailableError, systemClock, type Logger } from '@litebus/core'
import { errorFields, type Finding, createLogThrottle } from '@litebus/core/adapter'
import type { Database } from '../database/database.ts'
import { literal, type Names } from '../sql/names.ts'
import type { Run } from '../sql/statement.ts'
import { isMarkerManaged, unmarkedTables } from './current/citus-marker.ts'
import { manifestArguments, ownNames } from './manifest.ts'
import { migrations } from './migrations.ts'

/** A column that is `true` if the database has the extension. It is added to statements that run anyway. */
export const hasCitus = `(pg_catalog.to_regclass('pg_catalog.pg_dist_partition') is not null)::text`

interface Fault extends Pick<Finding, 'problem' | 'remedy'> {
  /** `managed`: leases fail. `unsupported`: only atomicity is lost. `unprepared`: `citus_prepare` mends it. */
  readonly kind: 'managed' | 'unsupported' | 'unprepared'
}

const doing = 'prepare the schema for Citus'
const notAtomic = 'so messages do not commit atomically with distributed tables'

/** What is wrong with the layout of a database that has Citus. */
async function readFault(run: Run, names: Names): Promise<Fault | undefined> {
  if (names.isMovable) return undefined
  const [[managed, group, lowestGroup, isPrepared] = []] = await run(
    `select (select min(c.relname::text) from pg_catalog.pg_dist_partition p
        join pg_catalog.pg_class c on c.oid = p.logicalrelid join pg_catalog.pg_namespace n on n.oid = c.relnamespace
        where n.nspname = $1 and ${ownNames} and c.oid <> ${literal(names.citusMarker)}::regclass) as managed,
      (select groupid::text from pg_catalog.pg_dist_local_group) as own,
      (select min(groupid)::text from pg_catalog.pg_dist_node) as lowest,
      (${isMarkerManaged(names)} and not exists (${unmarkedTables(names)}))::text as is_prepared`,
    manifestArguments(names, migrations).slice(0, 3),
  )
  if (managed != null)
    return {
      kind: 'managed',
      problem: `expected plain tables in schema ${names.schema}, found that Citus manages ${managed}`,
      remedy: 'undo this with citus_schema_undistribute or undistribute_table',
    }
  // Without nodes nothing is distributed. Preparing now would register the coordinator as localhost, with shards.
  if (lowestGroup == null || isPrepared === 'true') return undefined
  if (group !== '0')
    return {
      kind: 'unsupported',
      problem: `expected the Citus coordinator, found a worker, ${notAtomic}`,
      remedy: 'move the schema to the coordinator, and connect to it',
    }
  if (lowestGroup !== '0')
    return {
      kind: 'unsupported',
      problem: `expected the Citus coordinator in pg_dist_node, found only workers, ${notAtomic}`,
      remedy: 'call citus_set_coordinator_host, then run litebus migrate',
    }
  return {
    kind: 'unprepared',
    problem: `expected schema ${names.schema} to be prepared for Citus, found that it is not, ${notAtomic}`,
    remedy: 'run litebus migrate while all workers are up and no long transaction has written a message',
  }
}

async function isInstalled(run: Run): Promise<boolean> {
  return (await run(`select ${hasCitus}`, []))[0]?.[0] === 'true'
}

/** @throws StoreUnavailableError on a Citus worker that would reject an installation, or if the schema has partitions. */
export async function refuseCitusLayout(run: Run, { schema }: Names): Promise<void> {
  if (!(await isInstalled(run))) return
  const [layout] = await run('select pg_catalog.to_regclass($1::text)::text', [`${schema}.citus_layout`])
  if (layout?.[0] != null)
    throw new StoreUnavailableError(
      `expected a single store in schema ${schema}, found the partitions of citusStorage: use that storage`,
    )
  const [worker] = await run(
    `select groupid::text from pg_catalog.pg_dist_local_group
    where groupid <> 0 and current_setting('citus.enable_ddl_propagation') = 'on'`,
    [],
  )
  if (worker !== undefined)
    throw new StoreUnavailableError(
      'expected the Citus coordinator, found a worker: connect to the coordinator',
    )
}

/** The findings of `doctor`. */
export async function citusFindings(run: Run, names: Names): Promise<readonly Finding[]> {
  const fault = (await isInstalled(run)) ? await readFault(run, names) : undefined
  return fault === undefined
    ? []
    : [{ check: 'schema', severity: 'error', problem: fault.problem, remedy: fault.remedy }]
}

/** Makes a migrated schema commit atomically with distributed tables, or logs why it cannot. It uses its own connections. */
export interface CitusGuard {
  /**
   * Looks for the extension, and prepares the schema now.
   *
   * @throws StoreUnavailableError if Citus manages its tables, or if preparing fails.
   */
  afterMigration(): Promise<void>
  /** For a database in which {@link hasCitus} was true. It acts at most every ten seconds, and never rejects. */
  readonly found: () => Promise<void>
}

/** Creates the guard of a schema. */
export function createCitusGuard(database: Database, names: Names, logger: Logger): CitusGuard {
  const read: Run = (text, values) => database.read(doing, text, values)
  const attempts = createLogThrottle(systemClock)
  const reports = createLogThrottle(systemClock, 600_000)
  let latest = Promise.resolve()
  const report = ({ problem, remedy }: Fault): void => {
    if (reports(problem) > 0) logger.error(`${problem}: ${remedy}`)
  }
  const step = (): Promise<boolean> =>
    database.transaction(
      doing,
      async (run) => (await run(`select ${names.fn('citus_prepare')}()::text`, []))[0]?.[0] === 'true',
    )
  const prepare = async (): Promise<void> => {
    const fault = await readFault(read, names)
    if (fault === undefined) return
    if (fault.kind !== 'unprepared') {
      report(fault)
      if (fault.kind === 'managed') throw new StoreUnavailableError(`${fault.problem}: ${fault.remedy}`)
      return
    }
    try {
      while (await step());
    } catch (error) {
      report(fault)
      throw error
    }
    logger.info('the schema is prepared for Citus', { schema: names.schemaName })
  }
  return {
    async afterMigration() {
      if (await isInstalled(read)) await prepare()
    },
    found() {
      if (attempts() > 0)
        latest = prepare().catch((error: unknown) => {
          logger.debug('the schema could not be prepared for Citus', errorFields(error))
        })
      return latest
    },
  }
}
