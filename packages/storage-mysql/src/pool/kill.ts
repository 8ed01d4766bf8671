/*
 * Ends other sessions with KILL, for as long as that statement is known to reach them.
 *
 * The storage takes the number of a session from the server. A proxy such as ProxySQL answers KILL itself, and reads the
 * number as that of one of its own client sessions. The intended session then goes on, and an unrelated one may end. So
 * each KILL is checked, and the first one without an effect is the last one that the storage sends.
 */
import { systemClock, type Logger } from '@litebus/core'
import { sleep } from '@litebus/core/adapter'
import { errors, ifServerSays } from '../errors/server-errors.ts'
import { literal } from '../sql/literals.ts'
import type { Run } from '../sql/rows.ts'

/** Resolves with whether this call has ended the session. Rejects if the server refuses the statement. */
export type Kill = (run: Run, connectionId: number) => Promise<boolean>

/** The pauses before each look. MariaDB shows a session as `Busy` for as long as it cannot read its state. */
const pausesMs = [0, 50, 200, 750]

/** A killed session stays in the list while it rolls back. */
async function hasEnded(run: Run, connectionId: number): Promise<boolean> {
  for (const pauseMs of pausesMs) {
    if (pauseMs > 0) await sleep(systemClock, pauseMs)
    const { rows } = await run(`SELECT 1 FROM information_schema.processlist
      WHERE id = ${literal(connectionId)} AND command <> 'Killed' LIMIT 1`)
    if (rows.length === 0) return true
  }
  return false
}

export function createKill(logger: Logger): Kill {
  let isTrusted = true
  function distrust(connectionId: number): void {
    if (!isTrusted) return
    isTrusted = false
    logger.warn(
      'a session has outlived its KILL, so a proxy probably answers that statement itself. The storage sends no further KILL, and abandoned statements and transactions keep their locks until their connections close: connect to the server directly',
      { connectionId },
    )
  }
  return async (run, connectionId) => {
    if (!isTrusted) return false
    const wasKnown = await run(`KILL ${literal(connectionId)}`).then(
      () => true,
      ifServerSays([errors.unknownThread], false),
    )
    if (await hasEnded(run, connectionId)) return wasKnown
    distrust(connectionId)
    return false
  }
}
