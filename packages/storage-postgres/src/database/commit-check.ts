import { systemClock } from '@litebus/core'
import { coalesce, withTimeoutOr } from '@litebus/core/internal'
import { activityAsLogin, commitIsUnderWay } from '../transaction/abandoned-transactions.ts'
import type { Lifeline } from './lifeline.ts'

const limitMs = 5000

/** It considers all sessions that the login can see, because a pooler does not reveal which of them serves a client. */
const commitsSql = `select exists (select from ${activityAsLogin('null::integer')}
  where ${commitIsUnderWay} and query_start < clock_timestamp() - interval '1 second')::text`

/**
 * Returns a function that asks the server whether a slow commit is still under way. It resolves with undefined if it gets no
 * answer. Slow commits may occupy the whole pool, so the question can also use the listening connection.
 */
export function createCommitCheck(lifeline: Lifeline): () => Promise<boolean | undefined> {
  return coalesce(() => {
    const rows = lifeline.within(limitMs)('look for slow commits', commitsSql, [])
    const exists = rows.then(([row]) => row?.[0] === 'true')
    return withTimeoutOr(exists, { clock: systemClock, limitMs }, undefined)
  })
}
