import type { Approval, RedrivePlan } from '@litebus/redrive'
import { confirmCount } from '../confirmation.ts'
import { defaultSchemas, isMysqlUrl } from '../database-url.ts'
import type { Settings } from '../settings.ts'
import { plain, type Terminal } from '../terminal.ts'
import { UsageError } from '../usage-error.ts'
import type { ActOptions } from './options.ts'
import { isStore, type OpenTool } from './tool.ts'

const noApplication =
  'expected the user of the application, found none: pass --application USER, so that nobody redrives with its rights'

/** The inputs of an approval. */
interface Asking {
  readonly settings: Settings
  readonly options: ActOptions
  readonly tool: OpenTool
  readonly what: 'redrive' | 'purge'
  /** Dead letters that a resumed redrive has already moved. */
  readonly movedBefore?: number
}

/** Requires a reason and the typed count of dead letters, so that nothing is redriven or purged by accident. */
export async function approve(
  plan: RedrivePlan,
  terminal: Terminal,
  { settings, options, tool, what, movedBefore = 0 }: Asking,
): Promise<Approval> {
  const scope = [...new Set(plan.groups.map(({ place }) => place))]
  const application = await applicationUsers(settings, tool, scope)
  refuseApplication({ ...settings, application }, tool, { scope, terminal })
  for (const place of tool.withoutUser.filter((name) => scope.includes(name))) {
    terminal.err(
      `${plain(place)} has no broker user: the database user, who writes the audit log, is checked instead`,
    )
  }
  const { approver = terminal.env['USER'], reason } = options
  if (approver === undefined || reason === undefined) {
    const missing = [
      ...(approver === undefined ? ['approver'] : []),
      ...(reason === undefined ? ['reason'] : []),
    ]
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
  const isRemainder = options.resume !== undefined && (options.confirm ?? 0) >= Math.max(count, total)
  if (!isRemainder)
    await confirmCount(terminal, { count, confirm: options.confirm, purpose: `${what} ${many} dead letters` })
  return { approver, reason, scope, expiresAt: new Date(Date.now() + 3_600_000) }
}

/** The users of `--application`. For inbox and outbox, they default to the database users of the running instances. */
async function applicationUsers(
  { application = [] }: Settings,
  { operations }: OpenTool,
  scope: readonly string[],
): Promise<readonly string[]> {
  if (application.length > 0) return application
  if (operations === undefined || !scope.every(isStore)) throw new UsageError(noApplication)
  return (await operations.workers()).instances.flatMap(({ user }) => user ?? [])
}

/**
 * Rejects the application's own user, or an unknown one, and prints the SQL that creates a separate role.
 */
function refuseApplication(
  { application = [], schema = defaultSchemas.storage, exported, database }: Settings,
  { places, withoutUser }: Asking['tool'],
  { scope, terminal }: { readonly scope: readonly string[]; readonly terminal: Terminal },
): void {
  const selected = places.filter(({ name }) => scope.includes(name))
  const used = selected.find(({ principal }) => principal !== undefined && application.includes(principal))
  if (application.length > 0 && used === undefined) return
  if (used !== undefined && !isStore(used.name) && !withoutUser.includes(used.name)) {
    throw new UsageError(
      `expected another user than the application for ${used.name}, found ${String(used.principal)}: connect to the broker as a separate user`,
    )
  }
  if (exported === undefined) terminal.err(isMysqlUrl(database) ? mysqlRoleSql : roleSql(schema))
  else terminal.err(exported.partitions === undefined ? moduleRoleSql : partitionRoleSql)
  throw new UsageError(
    used === undefined
      ? `${noApplication}; no running instance reports it`
      : `expected another user than the application for ${used.name}, found ${String(used.principal)}: connect as an admin, see the SQL above`,
  )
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
