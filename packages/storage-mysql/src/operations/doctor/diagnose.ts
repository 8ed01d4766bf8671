/* The checks of `doctor` that concern the server. */
import type { Finding } from '@litebus/core/adapter'
import { explainError } from '../errors/server-errors.ts'
import type { Installation } from '../installation.ts'
import { examineServer } from '../schema/server.ts'
import { literal } from '../sql/literals.ts'
import { integer, text, type Read, type Row } from '../sql/rows.ts'

/** A transaction that is open for this many seconds is reported. */
const longTransactionSeconds = 300
/** The same for a statement that waits for the metadata lock of a table. */
const longLockSeconds = 5

/** See `OperationsStore.diagnose`. A check is left out if an earlier finding would make it fail. */
export async function diagnose({ inbox, names, schema }: Installation): Promise<Finding[]> {
  const read: Read = (sql) => inbox.maintenance.read('check the installation', sql)
  const { faults, untransactional } = await examineServer(inbox.maintenance, names)
  const findings = faults.map((fault) =>
    finding('schema', 'error', `The storage ${fault}.`, 'No bus starts until this is corrected.'),
  )
  const { installed, expected } = await schema.manager.version()
  if (installed !== expected)
    return [
      ...findings,
      finding(
        'schema',
        'error',
        `The tables ${names.prefix}* have schema version ${String(installed)}, and this package needs version ${String(expected)}.`,
        installed < expected
          ? 'Check the name of the service. If it is right, migrate the schema.'
          : 'Update @litebus/storage-mysql.',
      ),
    ]
  if (untransactional.length > 0)
    findings.push(
      finding(
        'schema',
        'warning',
        `A rollback does not undo writes to these tables, so their rows can exist without their messages: ${untransactional.slice(0, 20).join(', ')}.`,
        'Convert each with ALTER TABLE name ENGINE = InnoDB.',
      ),
    )
  return [...findings, ...(await checkServer(read)), ...(await checkSessions(read))]
}

function finding(
  check: Finding['check'],
  severity: Finding['severity'],
  problem: string,
  remedy: string,
): Finding {
  return { check, severity, problem, remedy }
}

async function checkServer(read: Read): Promise<Finding[]> {
  const [server] = await read(
    `SELECT CAST(@@read_only AS CHAR) IN ('1', 'ON') AS is_read_only, @@max_connections AS allowed`,
  )
  const [status] = await read(`SHOW GLOBAL STATUS LIKE 'Threads_connected'`)
  const [allowed, used] = [integer(server?.allowed), integer(status?.Value)]
  const findings: Finding[] = []
  if (integer(server?.is_read_only) === 1)
    findings.push(
      finding(
        'permissions',
        'error',
        'The server is read-only, so no message can be sent or handled on it.',
        'Connect to the source of this replica. If it is the source, run SET GLOBAL read_only = OFF.',
      ),
    )
  if (used > 0.9 * allowed)
    findings.push(
      finding(
        'pooler',
        'warning',
        `${String(used)} of the server's ${String(allowed)} connections are in use.`,
        'Raise max_connections, or lower connectionLimit in the instances.',
      ),
    )
  return findings
}

/** Without the right PROCESS, a user sees no transactions, and only its own sessions. */
async function checkSessions(read: Read): Promise<Finding[]> {
  const transactions =
    await read(`SELECT trx_mysql_thread_id AS id, TIMESTAMPDIFF(SECOND, trx_started, NOW()) AS seconds
    FROM information_schema.innodb_trx WHERE trx_started < NOW() - INTERVAL ${literal(longTransactionSeconds)} SECOND
    ORDER BY trx_started LIMIT 3`).catch((error: unknown): readonly Row[] => {
      if (explainError(error)?.condition === 'denied') return []
      throw error
    })
  const waits = await read(`SELECT id AS id, time AS seconds FROM information_schema.processlist
    WHERE state = 'Waiting for table metadata lock' AND time >= ${literal(longLockSeconds)} AND db = DATABASE() ORDER BY time DESC LIMIT 1`)
  return [
    ...transactions.map(({ id, seconds }) =>
      finding(
        'retention',
        'warning',
        `Session ${text(id)} has had a transaction open for ${text(seconds)} seconds. InnoDB keeps all old versions of rows for it, which slows every queue.`,
        `End that transaction, or run KILL ${text(id)}.`,
      ),
    ),
    ...waits.map(({ id, seconds }) =>
      finding(
        'schema',
        'error',
        `Session ${text(id)} has waited for the metadata lock of a table for ${text(seconds)} seconds. If it changes that table, all later statements on the table wait behind it.`,
        `End the open transaction that has used the table, or run KILL QUERY ${text(id)}.`,
      ),
    ),
  ]
}
