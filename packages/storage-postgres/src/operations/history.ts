import type { WorkHistory } from '@litebus/core/adapter'
import { cancelledByOperator, defaultGroup, historyRetentionMs } from '@litebus/core/internal'
import { failuresOf } from '../admin/query.ts'
import { isBacklog, waitMsOf } from '../admin/selection-sql.ts'
import { weightedQueue, weightOf } from '../admin/weighted-queue.ts'
import { fromMicros, micros } from '../schema/current/function-parts.ts'
import { groupOf } from '../schema/current/message-columns.ts'
import { literal, type AxisNames, type Names } from '../sql/names.ts'
import type { Run } from '../sql/statement.ts'
import { storedGroup } from '../sql/stored-message.ts'
import { olderThan, milliseconds } from '../sql/time-sql.ts'
import type { Write } from './actions.ts'

/** Rows that one call counts or deletes, of each kind. */
const portion = '50000'
const thisMinute = "date_trunc('minute', now())"

const timingColumns = 'timed, wait_ms, run_ms, attempts, max_run_ms'
/** Their values for the outcomes `o`. */
const timingSums = `count(o.run_ms), coalesce(sum(o.wait_ms), 0), coalesce(sum(o.run_ms), 0),
  coalesce(sum(o.attempts) filter (where o.run_ms is not null), 0), coalesce(max(o.run_ms), 0)`

/** The group of the message of the row `e`. */
function groupOfRow({ message }: AxisNames): string {
  return `coalesce((select ${groupOf('m')} from ${message} m where m.seq = e.seq), '') collate "C"`
}

/**
 * The messages that were cancelled since a time. The history has no column for them, so they are read from the stored rows.
 * No index has them either, so the search is limited to the newest ended messages.
 */
function cancellations(names: AxisNames, from: string): string {
  const newest = (condition: string): string =>
    `(select d.seq, d.ended_at, d.is_cancelled from ${names.done} d where ${condition} and d.ended_at >= ${from}
      order by d.ended_at desc limit ${portion})`
  return `(select e.ended_at, ${groupOfRow(names)} as group_name from (
      select d.seq, d.ended_at from (${newest('not d.payload_deleted')} union all ${newest('d.payload_deleted')}) d where d.is_cancelled
      union all select x.seq, x.ended_at from ${names.dead} x where x.ended_at >= ${from} and x.code = ${literal(cancelledByOperator.code)}) e)`
}

/** The outcomes in a period, except cancellations. A redrive moves a dead letter between two of these tables, so a snapshot has it once. */
function outcomes(names: AxisNames, from: string, until: string): string {
  const { done, dead, failure, message } = names
  const period = `e.ended_at > ${from} and e.ended_at <= ${until}`
  const group = groupOfRow(names)
  const timing = `e.run_ms, e.attempts, ${waitMsOf('e', `(select m.created_at from ${message} m where m.seq = e.seq)`)} as wait_ms`
  const hasFailed = `${period} and e.code <> ${literal(cancelledByOperator.code)}`
  return `(select e.ended_at, ${group} as group_name, 1 as succeeded, 0 as dead_lettered, ${timing} from ${done} e where ${period} and not e.payload_deleted and e.is_cancelled is null
    union all select e.ended_at, ${group}, 1, 0, ${timing} from ${done} e where ${period} and e.payload_deleted and e.is_cancelled is null
    union all select e.ended_at, ${group}, 0, 1, null, null, null from ${dead} e where ${hasFailed}
    union all select e.ended_at, e.group_name, 0, 1, null, null, null from ${failure} e where ${hasFailed} and e.removed_at > ${from})`
}

/** Creates the history. Outcomes up to a mark are stored by minute; later ones are counted when they are read. */
export function createHistory(read: Run, write: Write, names: Names): WorkHistory {
  const { history, historyMark } = names
  const mark = `(select k.counted_until from ${historyMark} k where k.axis = $1::text)`
  return {
    record: (axis) => write((run) => record(run, names, names[axis])),
    async history(axis, { from, stepMs, group }) {
      const isWanted = '($4::text is null or group_name = $4::text)'
      const rows = await read(
        `select (floor(date_part('epoch', p.minute) * 1000 / $3::bigint) * $3::bigint)::bigint::text,
          sum(p.succeeded)::text, sum(p.dead_lettered)::text, max(p.backlog)::text, max(p.age)::text, sum(p.cancelled)::text
        from (
          select h.minute, sum(h.succeeded), sum(h.dead_lettered), sum(h.backlog), max(h.oldest_age_ms), 0 from ${history} h
          where h.axis = $1::text and h.minute >= $2::timestamptz and ${isWanted} group by 1
          union all
          select date_trunc('minute', o.ended_at), sum(o.succeeded), sum(o.dead_lettered), 0, 0, 0
          from ${outcomes(names[axis], `greatest(${mark}, $2::timestamptz)`, 'now()')} o where ${isWanted} group by 1
          union all
          select date_trunc('minute', c.ended_at), 0, 0, 0, 0, count(*)
          from ${cancellations(names[axis], '$2::timestamptz')} c where ${isWanted} group by 1
        ) p (minute, succeeded, dead_lettered, backlog, age, cancelled) group by 1 order by 1`,
        [axis, from.toISOString(), stepMs, group === undefined ? null : storedGroup(group)],
      )
      return rows.map(([at, succeeded, deadLettered, backlog, age, cancelled]) => ({
        at: new Date(Number(at)),
        succeeded: Number(succeeded),
        deadLettered: Number(deadLettered),
        ...(Number(cancelled) > 0 && { cancelled: Number(cancelled) }),
        backlog: Number(backlog),
        oldestAgeMs: Number(age),
      }))
    },
    async throughput(axis) {
      const rows = await read(
        `select nullif(h.group_name, ''), (sum(h.succeeded) / 5.0)::text
        from ${history} h, date_trunc('minute', greatest(${mark}, now() - interval '3 minutes')) e (until)
        where h.axis = $1::text and h.minute >= e.until - interval '5 minutes' and h.minute < e.until group by 1`,
        [axis],
      )
      return rows.map(([name, count]) => ({ name: name ?? defaultGroup, count: Number(count) }))
    },
    async timings(axis, windowMs = 3_600_000) {
      const from = "now() - $2::float8 * interval '1 millisecond'"
      const rows = await read(
        `select nullif(t.group_name, ''), sum(t.timed)::text, sum(t.wait_ms)::text, sum(t.run_ms)::text, sum(t.attempts)::text, max(t.max_run_ms)::text
        from (
          select group_name, ${timingColumns} from ${history} h where h.axis = $1::text and h.minute >= ${from}
          union all select o.group_name, ${timingSums} from ${outcomes(names[axis], `greatest(${mark}, ${from})`, 'now()')} o group by 1
        ) t where t.timed > 0 group by 1`,
        [axis, windowMs],
      )
      return rows.map(([name, ...sums]) => {
        const [count = 0, waitMs = 0, runMs = 0, attempts = 0, maxRunMs = 0] = sums.map(Number)
        return { name: name ?? defaultGroup, count, waitMs, runMs, attempts, maxRunMs }
      })
    },
    async pastFailures(axis, messageId, { limit, after }) {
      const rows = await read(
        `select ${micros('f.removed_at')}::text, f.seq::text, f.id::text, f.contract_name, nullif(f.group_name, ''),
          ${milliseconds('f.ended_at')}, f.failures::text
        from ${names[axis].failure} f where ($1::uuid is null and f.code <> ${literal(cancelledByOperator.code)} or f.id = $1::uuid)
          and ($2::bigint is null or (f.removed_at, f.seq) < (${fromMicros('$2::bigint')}, $3::bigint))
        order by f.removed_at desc, f.seq desc limit $4::integer`,
        [messageId ?? null, after?.[0] ?? null, /^\d{1,18}$/u.exec(after?.[1] ?? '')?.[0] ?? null, limit],
      )
      return rows.map(([removedAt, seq, id, contractName, group, at, failures]) => ({
        item: {
          id: String(id),
          contractName: String(contractName),
          group: group ?? defaultGroup,
          at: new Date(Number(at)),
          failures: failuresOf(failures),
        },
        position: [String(removedAt), String(seq)],
      }))
    },
  }
}

/** One instance does this in each minute. The mark stays 30 seconds behind, so that transactions can commit. */
async function record(run: Run, { history, historyMark }: Names, names: AxisNames): Promise<boolean> {
  const { axis, done, message, failure } = names
  const settled = "now() - interval '30 seconds'"
  await run(
    `insert into ${historyMark} (axis, counted_until) select $1::text, now() - interval '1 day'
    where not exists (select from ${historyMark} where axis = $1::text) on conflict do nothing`,
    [axis],
  )
  const [turn] = await run(
    `select ${micros('k.counted_until')}::text, (select ${micros('l.ended_at')}::text from (select d.ended_at from ${done} d
      where not d.payload_deleted and d.ended_at > k.counted_until and d.ended_at < ${settled} order by d.ended_at offset ${portion} limit 1) l)
    from ${historyMark} k where k.axis = $1::text and k.sampled_minute is distinct from ${thisMinute} for update of k skip locked`,
    [axis],
  )
  if (turn === undefined) return false
  const summed = ['succeeded', 'dead_lettered', 'timed', 'wait_ms', 'run_ms', 'attempts']
  const from = fromMicros('$2::bigint')
  const until = `greatest(${from}, coalesce(${fromMicros('$3::bigint')}, ${settled}))`
  await run(
    `with marked as (update ${historyMark} set counted_until = ${until},
      sampled_minute = case when $3::bigint is null then ${thisMinute} end where axis = $1::text)
    insert into ${history} as h (axis, minute, group_name, succeeded, dead_lettered, ${timingColumns})
    select $1::text, date_trunc('minute', o.ended_at), o.group_name, sum(o.succeeded), sum(o.dead_lettered), ${timingSums}
    from ${outcomes(names, from, until)} o group by 2, 3
    on conflict (axis, minute, group_name) do update
    set ${summed.map((name) => `${name} = h.${name} + excluded.${name}`).join(', ')},
      max_run_ms = greatest(h.max_run_ms, excluded.max_run_ms)`,
    [axis, ...turn],
  )
  if (turn[1] != null) return true
  const expire = (table: string, condition: string): string =>
    `delete from ${table} where ctid = any (array(select ctid from ${table} where ${condition} limit ${portion} for update skip locked))`
  await run(
    `with counts as (${expire(history, `axis = $1::text and ${olderThan('minute', '$2')}`)}),
      failures as (${expire(failure, olderThan('removed_at', '$2'))})
    insert into ${history} (axis, minute, group_name, backlog, oldest_age_ms)
    select $1::text, ${thisMinute}, q.group_name, ${weightOf()},
      greatest(0, (select date_part('epoch', now() - m.created_at) * 1000 from ${message} m where m.seq = min(q.seq)))
    from ${weightedQueue(names)} q where ${isBacklog} group by q.group_name
    on conflict (axis, minute, group_name) do update set backlog = excluded.backlog, oldest_age_ms = excluded.oldest_age_ms`,
    [axis, historyRetentionMs],
  )
  return false
}
