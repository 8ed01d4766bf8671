/* The checks of `doctor` that concern the server. A remedy has each statement on a line of its own, which ends with a semicolon. */
import type { Finding } from '@litebus/core/adapter'
import type { Installation } from '../../installation.ts'
import { examineServer } from '../../schema/server.ts'
import { quoted } from '../../sql/names.ts'
import { integer, rowsOf, type Read } from '../../sql/rows.ts'
import { readLogin } from './login.ts'
import { checkSessions } from './sessions.ts'
import { checkTables } from './tables.ts'

const doing = 'check the installation'

/** See `OperationsStore.diagnose`. A check is left out if an earlier finding would make it fail. */
export async function diagnose(
  installation: Installation,
  applicationUsers: readonly string[],
): Promise<Finding[]> {
  const { inbox, names } = installation
  const read: Read = (sql) => inbox.maintenance.read(doing, sql)
  const login = await readLogin(read)
  const [server] = await read(
    `SELECT CAST(@@read_only AS CHAR) NOT IN ('0', 'OFF') AS is_read_only, @@max_connections AS allowed`,
  )
  const isReadOnly = integer(server?.is_read_only) === 1
  const terms = { login, isApplication: applicationUsers.includes(login.user), isReadOnly }
  const ofTables = await inbox.maintenance.session(doing, (run) => checkTables(rowsOf(run), names, terms))
  const findings = [
    ...(await checkSettings(installation)),
    ...(isReadOnly ? [readOnly] : []),
    ...(await checkConnections(read, integer(server?.allowed))),
    ...(await checkSessions(read, { login, database: names.database, lockedTable: ofTables.locked })),
    ...ofTables.findings,
  ]
  return ofTables.isReadable
    ? [...findings, ...(await checkVersion(installation, ofTables.missing))]
    : findings
}

/** What the start of a bus refuses, and what it warns of. */
async function checkSettings({ inbox, names }: Installation): Promise<Finding[]> {
  const { faults, untransactional } = await examineServer(inbox.maintenance, names)
  const findings = faults.map((fault): Finding => {
    // A fault ends with its remedy, if it has one.
    const [found, remedy = 'use another server'] = fault.split(/: (?!.*: )/u)
    return {
      check: 'schema',
      severity: 'error',
      problem: `No bus can start, because the storage ${String(found)}.`,
      remedy: `${remedy.charAt(0).toUpperCase()}${remedy.slice(1)}.`,
    }
  })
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

/** Turning `read_only` off turns `super_read_only` off too. */
const readOnly: Finding = {
  check: 'permissions',
  severity: 'error',
  problem: 'The server is read-only, so no message can be sent or handled on it.',
  remedy:
    'If it is a replica, connect to its source. If it is the source, run as an administrator:\nSET GLOBAL read_only = OFF;',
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
  if (installed !== expected)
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
