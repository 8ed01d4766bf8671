/* The checks of `doctor` that concern the server. A remedy has each statement on a line of its own, which ends with a semicolon. */
import type { Finding } from '@litebus/core/adapter'
import type { Installation } from '../../installation.ts'
import { severalWritersRisk, type ServerFacts } from '../../schema/server.ts'
import type { InstanceProfile } from '../../service/instances.ts'
import { now } from '../../sql/literals.ts'
import { quoted, type Names } from '../../sql/names.ts'
import { integer, parsed, rowsOf, type Read } from '../../sql/rows.ts'
import { readLogin } from './login.ts'
import { checkSessions } from './sessions.ts'
import { checkTables } from './tables.ts'

const doing = 'check the installation'

/** See `OperationsStore.diagnose`. A check is left out if an earlier finding would make it fail. */
export async function diagnose(
  installation: Installation,
  applicationUsers: readonly string[],
): Promise<Finding[]> {
  const { inbox, names, schema } = installation
  const read: Read = (sql) => inbox.maintenance.read(doing, sql)
  const facts = await schema.inspect(inbox.maintenance)
  const login = await readLogin(read)
  const [server] = await read(
    `SELECT CAST(@@read_only AS CHAR) NOT IN ('0', 'OFF') AS is_read_only,
      CAST(@@innodb_read_only AS CHAR) NOT IN ('0', 'OFF') AS is_reader, @@max_connections AS allowed`,
  )
  const isReader = integer(server?.is_reader) === 1
  const isReadOnly = isReader || integer(server?.is_read_only) === 1
  const terms = { login, isApplication: applicationUsers.includes(login.user), isReadOnly }
  const ofTables = await inbox.maintenance.session(doing, (run) => checkTables(rowsOf(run), names, terms))
  const findings = [
    ...checkSettings(facts, names),
    ...(await checkCluster(
      read,
      facts,
      ofTables.isReadable && ofTables.missing.length === 0 ? names : undefined,
    )),
    ...(isReadOnly ? [isReader ? innodbReadOnly : readOnly] : []),
    ...(await checkConnections(read, integer(server?.allowed))),
    ...(await checkSessions(read, { login, database: names.database, lockedTable: ofTables.locked })),
    ...ofTables.findings,
  ]
  return ofTables.isReadable
    ? [...findings, ...(await checkVersion(installation, ofTables.missing))]
    : findings
}

/** What the start of a bus refuses, and what it warns of. */
function checkSettings({ faults, untransactional }: ServerFacts, names: Names): Finding[] {
  const findings = faults.map(({ problem, remedy }): Finding => ({
    check: 'schema',
    severity: 'error',
    problem: `No bus can start, because the storage ${problem}.`,
    remedy: `${remedy.charAt(0).toUpperCase()}${remedy.slice(1)}.`,
  }))
  const shown = untransactional.filter((table) => !names.all.includes(table)).slice(0, 20)
  if (shown.length > 0)
    findings.push({
      check: 'schema',
      severity: 'warning',
      problem: `A rollback does not undo writes to these tables, so their rows can exist without their messages: ${shown.join(', ')}.`,
      remedy: [
        'Convert them. Each statement blocks the writes to its table while it copies the rows.',
        ...shown.map((table) => `ALTER TABLE ${quoted(names.database)}.${quoted(table)} ENGINE = InnoDB;`),
      ].join('\n'),
    })
  return findings
}

/** The option `singleWriter` counts if all running instances have it. `names` is absent if their table cannot be read. */
async function checkCluster(
  read: Read,
  { cluster }: ServerFacts,
  names: Names | undefined,
): Promise<Finding[]> {
  if (cluster === undefined) return []
  const instances =
    names === undefined
      ? []
      : await read(`SELECT profile FROM ${names.inbox.instance} WHERE expires_at > ${now} LIMIT 1000`)
  if (
    instances.length > 0 &&
    instances.every(({ profile }) => (parsed(profile) as InstanceProfile).singleWriter)
  )
    return []
  return [
    {
      check: 'pooler',
      severity: 'warning',
      // No login can see which nodes the other connections reach.
      isUnchecked: true,
      isNote: true,
      problem: `The server is a node of ${cluster}. All connections of the service must reach one node, or else ${severalWritersRisk}.`,
      remedy:
        'Route the connections of all instances, of their pools and of operators to one node. Then pass singleWriter: true to mysqlStorage, without which a bus does not start. This warning ends while all running instances have it.',
    },
  ]
}

/** Turning `read_only` off turns `super_read_only` off too. */
const readOnly: Finding = {
  check: 'permissions',
  severity: 'error',
  problem: 'The server is read-only, so no message can be sent or handled on it.',
  remedy:
    'If it is a replica, connect to its source. If it is the source, run as an administrator:\nSET GLOBAL read_only = OFF;',
}

/** The readers of Aurora have this setting, and not `read_only`. It cannot be changed while the server runs. */
const innodbReadOnly: Finding = {
  ...readOnly,
  remedy:
    'It has innodb_read_only set, as the readers of Aurora do. Connect to the writer, or restart the server without that setting.',
}

async function checkConnections(read: Read, allowed: number): Promise<Finding[]> {
  const used = integer((await read(`SHOW GLOBAL STATUS LIKE 'Threads_connected'`))[0]?.Value)
  if (used <= 0.9 * allowed) return []
  return [
    {
      check: 'pooler',
      severity: 'warning',
      problem: `${String(used)} of the server's ${String(allowed)} connections are in use, so a further instance may not get its own.`,
      remedy: `Lower connectionLimit in the instances. Or raise max_connections in the configuration of the server, and run as an administrator:\nSET GLOBAL max_connections = ${String(2 * allowed)};`,
    },
  ]
}

async function checkVersion({ names, schema }: Installation, missing: readonly string[]): Promise<Finding[]> {
  const { installed, expected } = await schema.manager.version()
  const error = { check: 'schema', severity: 'error' } as const
  if (!(await schema.isUsable()))
    return [
      {
        ...error,
        problem: `The tables ${names.prefix}* have schema version ${String(installed)}, and this package needs version ${String(expected)}.`,
        remedy:
          installed < expected
            ? 'Check the name of the service. If it is right, run litebus migrate.'
            : 'Update @litebus/storage-mysql.',
      },
    ]
  return missing.map((table) => ({
    ...error,
    problem: `The table ${table} is missing.`,
    remedy:
      'Restore the database from a backup. A migration does not create the table again, since its rows are lost.',
  }))
}
