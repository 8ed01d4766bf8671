/*
 * A statement that waits on the server outlives its socket, so the storage ends it with `KILL` from another connection.
 * After a restart or a failover, the same number can belong to an unrelated session. So a session is identified
 * together with the run of its server.
 */
import { literal } from '../sql/literals.ts'
import { integer, text, type Run } from '../sql/rows.ts'
import type { Kill } from './kill.ts'

/** One session of one run of a server. */
export interface Session {
  readonly id: number
  readonly server: string
}

/** The upper bits of `UUID_SHORT()` are the time at which the server started. */
const server = `HEX(CONCAT_WS(':', @@hostname, @@port, @@server_id, UUID_SHORT() >> 24))`

/** Identifies the session in which `run` runs. */
export async function sessionOf(run: Run): Promise<Session> {
  const [row] = (await run(`SELECT CONNECTION_ID() AS id, ${server} AS server LIMIT 1`)).rows
  return { id: integer(row?.id), server: text(row?.server) }
}

/**
 * Ends a session and rolls its transaction back, if it still exists. A user may do this to its own sessions.
 *
 * If `mayCommit` is set, a session that is still running its statement is left alone, and the result is false. A commit
 * can be waiting for a semi-synchronous replica. Ending that wait would make rows visible that a failover can lose.
 */
export async function endSession(
  run: Run,
  kill: Kill,
  session: Session,
  mayCommit: boolean,
): Promise<boolean> {
  const [row] = (
    await run(`SELECT command = 'Sleep' AS is_idle FROM information_schema.processlist
      WHERE id = ${literal(session.id)} AND CAST(${server} AS BINARY) = ${literal(session.server)}`)
  ).rows
  if (row === undefined) return true
  if (mayCommit && integer(row.is_idle) === 0) return false
  await kill(run, session.id)
  return true
}
