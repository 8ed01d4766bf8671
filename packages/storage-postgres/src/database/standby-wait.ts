import { systemClock } from '@litebus/core'
import { coalesce, withTimeoutOr } from '@litebus/core/internal'
import { activityAsLogin } from '../transaction/abandoned-transactions.ts'
import type { Lifeline } from './lifeline.ts'

const limitMs = 5000

/** It considers all sessions that the login can see, because a pooler does not reveal which of them serves a client. */
const standbyWaitSql = `select exists (select from ${activityAsLogin('null::integer')}
  where wait_event = 'SyncRep' and query_start < clock_timestamp() - interval '1 second')::text`

/**
 * Returns a function that asks the server whether commits are held up by a synchronous standby. It resolves with undefined if
 * it gets no answer. Those commits may occupy the whole pool, so the question can also use the listening connection.
 */
export function createStandbyCheck(lifeline: Lifeline): () => Promise<boolean | undefined> {
  return coalesce(() => {
    const rows = lifeline.within(limitMs)('read the waits for a standby', standbyWaitSql, [])
    const waits = rows.then(([row]) => row?.[0] === 'true')
    return withTimeoutOr(waits, { clock: systemClock, limitMs }, undefined)
  })
}
