import type { Approval, RedrivePlan } from '@litebus/redrive'
import { confirmCount } from '../confirmation.ts'
import { defaultSchemas, isMysqlUrl } from '../database-url.ts'
import { plain } from '../terminal.ts'
import { UsageError } from '../usage-error.ts'
import { isStore, type OpenTool } from './tool.ts'

const noApplication =
  'expected the user of the application, found none: pass --application USER, so that nobody redrives with its rights'

/**
 * Requires a reason and the typed count of dead letters, so that nothing is redriven or purged by accident. `movedBefore` counts those
 * that a resumed redrive has already moved.
 */
export async function approve(plan: RedrivePlan, tool: OpenTool, movedBefore: number): Promise<Approval> {
  const { terminal, options } = tool
  const scope = [...new Set(plan.groups.map(({ place }) => place))]
  const refusal = await refusalOfUser(plan, tool)
  if (refusal !== undefined) throw new UsageError(refusal)
  for (const place of tool.withoutUser.filter((name) => scope.includes(name))) {
    terminal.err(
      `${plain(place)} has no broker user: the database user, who writes the audit log, is checked instead`,
    )
  }
  const { approver = terminal.env['USER'], reason } = options
  if (approver === undefined || reason === undefined) {
    const missing = Object.entries({ approver, reason }).flatMap(([name, value]) =>
      value === undefined ? name : [],
    )
    throw new UsageError(
      `expected --approver and --reason, found no ${missing.join(' and no ')}: they are written down with each message`,
    )
  }
  const { upTo: count = plan.count } = options
  const total = movedBefore + plan.count
  if (options.upTo !== undefined && count < total) {
    throw new UsageError(
      movedBefore === 0
        ? `expected --up-to of at least the ${String(plan.count)} planned dead letters, found ${String(count)}: raise it, or lower --limit`
        : `expected --up-to above the ${String(movedBefore)} dead letters already moved, found ${String(count)}: raise it`,
    )
  }
  if (movedBefore > 0 && options.upTo === undefined && options.confirm === count) {
    terminal.err(
      `Warning: these ${String(count)} dead letters move in addition to the ${String(movedBefore)} already moved; --up-to limits the total`,
    )
  }
  const many = options.upTo === undefined ? 'that many' : 'up to that many'
  // A resumed command repeats its first count, of which only a part is left.
  const isRemainder = plan.request.redriveId !== undefined && (options.confirm ?? 0) >= Math.max(count, total)
  const what = plan.request.forPurge === true ? 'purge' : 'redrive'
  if (!isRemainder) await confirmCount(tool, count, `${what} ${many} dead letters`)
  return { approver, reason, scope, expiresAt: new Date(Date.now() + 3_600_000) }
}

/** Why the application's own user, or an unknown one, may not carry out a plan. Prints the SQL that creates a separate role. */
export async function refusalOfUser(
  { groups }: RedrivePlan,
  { settings, terminal, operations, places, withoutUser }: OpenTool,
): Promise<string | undefined> {
  const { schema = defaultSchemas.storage, exported, database } = settings
  const selected = places.filter(({ name }) => groups.some(({ place }) => place === name))
  let { application = [] } = settings
  // For inbox and outbox, they default to the database users of the running instances.
  if (application.length === 0) {
    if (operations === undefined || !selected.every(({ name }) => isStore(name))) return noApplication
    application = (await operations.workers()).instances.flatMap(({ user }) => user ?? [])
  }
  const used = selected.find(({ principal }) => principal !== undefined && application.includes(principal))
  if (application.length > 0 && used === undefined) return undefined
  const fault =
    used && `expected another user than the application for ${used.name}, found ${String(used.principal)}`
  if (used !== undefined && !isStore(used.name) && !withoutUser.includes(used.name))
    return `${String(fault)}: connect to the broker as a separate user`
  if (exported === undefined) terminal.err(isMysqlUrl(database) ? mysqlRoleSql : roleSql(schema))
  else terminal.err(exported.partitions === undefined ? moduleRoleSql : partitionRoleSql)
  return fault
    ? `${fault}: connect as an admin, see the SQL above`
    : `${noApplication}; no running instance reports it`
}

const mysqlRoleSql = `-- A separate user for operators who redrive. Replace the password, and the name of the database:
CREATE USER litebus_admin IDENTIFIED BY 'PASSWORD';
GRANT SELECT, INSERT, UPDATE, DELETE ON \`DATABASE\`.* TO litebus_admin;
GRANT PROCESS ON *.* TO litebus_admin; -- only for litebus doctor`

function roleSql(schema: string): string {
  const quoted = `"${schema.replaceAll('"', '""')}"`
  return `-- A separate role for operators who redrive:
create role litebus_admin login password '…';
grant usage on schema ${quoted} to litebus_admin;
grant select, insert, update, delete on all tables in schema ${quoted} to litebus_admin;
grant usage, select on all sequences in schema ${quoted} to litebus_admin;
grant execute on all functions in schema ${quoted} to litebus_admin;`
}

/** The storage of a module does not tell its schema, or the kind of its database. */
const moduleRoleSql = `${roleSql('SCHEMA')}
-- Put the schema of the storage in place of SCHEMA. If its database is not PostgreSQL, create an equivalent user.`

/** A partitioned storage does not tell its schemas. */
const partitionRoleSql = `${roleSql('SCHEMA')}
-- Run this in the database of each partition, with the schema of its store in place of SCHEMA.
-- With citusStorage, replace the grants by one on the coordinator: grant OWNER_OF_THE_PARTITIONS to litebus_admin;`
