import { coalesce } from '@litebus/core/internal'
import type { Abandonment } from '../pool/abandon-statement.ts'
import type { Run } from '../sql/statement.ts'
import { activityAsLogin, commitIsUnderWay } from '../transaction/abandoned-transactions.ts'

const sessionsSql = `select pid::text, coalesce(${commitIsUnderWay}, false)::text,
    (query_start < clock_timestamp() - interval '1 second')::text
  from ${activityAsLogin('null::integer')}
  where state is not null and datid = (select oid from pg_catalog.pg_database where datname = current_database())`

/**
 * Returns a function that asks the server whether the statement of a session is committing. It resolves with undefined if
 * it gets no answer.
 *
 * A pooler makes up the process id of its client, and does not reveal which session serves that client. For an unknown
 * process id, the answer is therefore true if any slow statement of the database is committing.
 */
export function createCommitCheck(observe: Run): NonNullable<Abandonment['isCommitUnderWay']> {
  const readSessions = coalesce(() => observe(sessionsSql, []).catch(() => undefined))
  return async (processId) => {
    const sessions = await readSessions()
    const own = sessions?.find(([pid]) => Number(pid) === processId)
    if (own !== undefined) return own[1] === 'true'
    return sessions?.some(([, isCommitting, isSlow]) => isCommitting === 'true' && isSlow === 'true')
  }
}
