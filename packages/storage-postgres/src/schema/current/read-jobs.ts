import { stateOfMessage } from '../../sql/message-state.ts'
import type { Names } from '../../sql/names.ts'
import { onePlan, rowByRow } from './function-parts.ts'
import { onCancelOf } from './lifetime-parts.ts'
import { cancelledSend } from './timer-tables.ts'

const columns = `id contract_name state progress result failures moved_to result_version rerun_id
  on_cancel cancelled_at is_stopping tenant has_output`.split(/\s+/u)

/**
 * Reads jobs from the inbox, from the pending timers, and from the records of requests that have become no row. It precedes every
 * job, and planning its query takes longer than running it, so it is a function, which keeps its plan.
 *
 * If the statistics say that a table is empty, reading any whole index looks as cheap as a lookup, although an open transaction
 * can keep millions of dead entries in it. So the tables are joined row by row, and the timers are asked for in an order that
 * only the index of their ids has.
 */
export function readJobsFunction({ inbox, timer, timerCall }: Names): string {
  const join = (table: string, alias: string, wanted: string): string =>
    `left join lateral (select seq, ${wanted} from ${table} where seq = m.seq ${rowByRow}) ${alias} on true`
  // The retention of schema version 3 leaves the result until it deletes the row.
  return `create or replace function ${inbox.fn('read_jobs')}(p_ids uuid[])
returns table (${columns.map((name) => `o_${name} text`).join(', ')})
language plpgsql stable
set enable_seqscan = off set enable_bitmapscan = off set enable_sort = off set jit = off ${onePlan}
as $litebus$
begin
  return query select m.id::text, m.contract_name, case when d.is_cancelled then 'cancelled' else ${stateOfMessage} end,
      q.progress, case when not d.payload_deleted then d.result end, x.failures::text, d.moved_to::text,
      coalesce(d.result_version, m.contract_version)::text, d.rerun_id::text,
      case when q.seq is not null then ${onCancelOf(inbox)} end,
      q.lifetime ->> 'cancelledAt', q.lifetime ->> 'isStopping', nullif(m.tenant, ''), m.has_output::text
    from ${inbox.message} m ${join(inbox.queue, 'q', 'attempts, lease_expires_at, progress, lifetime')} ${join(inbox.dead, 'x', 'failures')}
      ${join(inbox.done, 'd', 'is_cancelled, payload_deleted, result, result_version, moved_to, rerun_id')} where m.id = any (p_ids)
    union all (select t.message_id::text, t.contract_name, 'awaiting', null, null, null, null, null, null, null, null, null, nullif(t.tenant, '') collate "C", null from ${timer} t
      where t.message_id = any (p_ids) and t.fired_at is null order by t.message_id)
    union all select c.id::text, substr(c.outcome, ${String(cancelledSend.length + 1)}) collate "C",
      case when c.outcome = 'joined' then 'succeeded' else 'cancelled' end, null, null, null, c.message_id::text, null, null, null, null, null, null, null from ${timerCall} c
    where c.id = any (p_ids) and (c.outcome = 'joined' or starts_with(c.outcome, '${cancelledSend}'));
end $litebus$`
}
