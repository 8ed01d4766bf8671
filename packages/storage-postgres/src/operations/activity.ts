import type { ActivityWindow, Cohort } from '@litebus/core/adapter'
import { cancelledByOperator } from '@litebus/core/internal'
import { weightedQueue, weightOf } from '../admin/weighted-queue.ts'
import { literal, type AxisNames } from '../sql/names.ts'
import type { Row, Run } from '../sql/statement.ts'
import { milliseconds } from '../sql/time-sql.ts'

/** The window ends before it has more succeeded messages than this. */
const mostSucceeded = 250_000

/**
 * Counts messages by the intervals in which they were stored and ended. No samples are kept, so the result also covers
 * times when no instance ran.
 *
 * Only the message table has the creation time, and it is too large to join. Sequences follow that time, so a binary
 * search finds the first sequence of each interval, and the narrow tables are grouped by these bounds.
 */
export async function readActivity(
  read: Run,
  names: AxisNames,
  { windowMs, intervals }: { readonly windowMs: number; readonly intervals: number },
): Promise<ActivityWindow> {
  const { message, done, dead, failure } = names
  const [times] = await read(
    `select ${milliseconds('now()')}, (select ${milliseconds('l.ended_at')} from (select d.ended_at from ${done} d
      where not d.payload_deleted and d.ended_at > now() - $1::float8 * interval '1 millisecond'
      order by d.ended_at desc offset ${String(mostSucceeded)} limit 1) l)`,
    [windowMs],
  )
  const to = Number(times?.[0])
  const stepMs = Math.max(1, Math.floor(Math.min(windowMs, to - Number(times?.[1] ?? 0)) / intervals))
  const from = to - stepMs * intervals
  const bounds = Array.from({ length: intervals + 1 }, (_, index) =>
    new Date(from + index * stepMs).toISOString(),
  )
  const isSetAside = `e.code = ${literal(cancelledByOperator.code)}`
  const ended = (state: string, rows: string, isCancelled = 'e.is_cancelled'): string =>
    `select '${state}', count(*), min(e.seq), max(e.ended_at), ${isCancelled} from ${rows} and e.ended_at > $2::timestamptz
    group by 5, width_bucket(e.seq, (select seqs from bounds)), width_bucket(e.ended_at, $1::timestamptz[])`
  const rows = await read(
    `with recursive search (at, low, high) as (
      select at, (select min(m.seq) from ${message} m), (select max(m.seq) + 1 from ${message} m)
      from unnest($1::timestamptz[]) at
      union all
      select s.at, case when p.is_later then s.low else (s.low + s.high) / 2 + 1 end,
        case when p.is_later then (s.low + s.high) / 2 else s.high end
      from search s, lateral (select m.created_at > s.at as is_later from ${message} m
        where m.seq >= (s.low + s.high) / 2 order by m.seq limit 1) p
      where s.low < s.high),
    bounds as materialized (select array_agg(s.low order by s.at) as seqs from search s where s.low = s.high),
    cohort (state, n, seq, ended_at, is_cancelled) as (
      select null, ${weightOf()}, min(q.seq), null::timestamptz, false from ${weightedQueue(names)} q
      where q.attempts > 0 or (q.due_at > now()) is not true group by width_bucket(q.seq, (select seqs from bounds))
      union all ${ended('succeeded', `${done} e where not e.payload_deleted`)}
      union all ${ended('succeeded', `${done} e where e.payload_deleted`)}
      union all ${ended('parked', `${dead} e where true`, isSetAside)})
    select c.n::text, (select ${milliseconds('m.created_at')} from ${message} m where m.seq = c.seq), c.state,
      ${milliseconds('c.ended_at')}, c.is_cancelled::text from cohort c
    union all
    select count(*)::text, ${milliseconds('max(e.ended_at)')}, 'parked', ${milliseconds('max(e.ended_at)')}, null from ${failure} e
    where e.removed_at > $2::timestamptz and e.ended_at > $2::timestamptz and not ${isSetAside}
    group by width_bucket(e.ended_at, $1::timestamptz[])`,
    [bounds, bounds[0]],
  )
  return { from, to, cohorts: rows.map(cohortOf) }
}

function cohortOf([count, createdAt, state, endedAt, isCancelled]: Row): Cohort {
  return {
    count: Number(count),
    createdAt: Number(createdAt),
    ...(state === 'succeeded' || state === 'parked'
      ? { end: { at: Number(endedAt), state, ...(isCancelled === 'true' && { isCancelled: true }) } }
      : {}),
  }
}
