import type { Finding } from '@litebus/core/adapter'
import { sqlStateOf } from '../errors/translate-error.ts'
import { describedSession } from '../pool/lock-monitor.ts'
import type { Run } from '../sql/statement.ts'

/** Without `pg_read_all_stats`, the age of another role's transaction is known only as a number of later transactions. */
const defaultLimits = { waitMs: 5000, openMs: 600_000, laterTransactions: 100_000 }

/** The holder is at the end of a chain: the second waiter for a row is blocked by the first. */
const blockersSql = `with recursive chain(waiter, pid) as (
    (select l.pid, l.pid from pg_catalog.pg_locks l join pg_catalog.pg_stat_activity a on a.pid = l.pid
      where a.datname = current_database() and l.waitstart < current_timestamp - $1::float8 * interval '1 millisecond' limit 100)
    union select c.waiter, unnest(pg_catalog.pg_blocking_pids(c.pid)) from chain c
  ) select ${describedSession}, h.waiters::text
  from (select c.pid, count(*) as waiters from chain c where c.pid <> c.waiter group by 1) h
    left join pg_catalog.pg_stat_activity a on a.pid = h.pid
  where cardinality(pg_catalog.pg_blocking_pids(h.pid)) = 0 order by h.waiters desc limit 10`

/** A session without a database is that of a standby. A vacuum holds back no other. */
const oldestSql = `select ${describedSession}, x.age::text
  from pg_catalog.pg_stat_activity a, greatest(age(a.backend_xmin), age(a.backend_xid)) x(age)
  where coalesce(a.datname = current_database(), true) and a.usename is not null and x.age > 0 and a.pid <> pg_backend_pid()
    and a.pid not in (select v.pid from pg_catalog.pg_stat_progress_vacuum v)
    and (a.xact_start < current_timestamp - $1::float8 * interval '1 millisecond' or x.age > $2::integer)
  order by x.age desc limit 3`

const remedy =
  'Let its transaction finish, or end it with select pg_terminate_backend(PROCESS). To limit idle transactions, set idle_in_transaction_session_timeout for its role.'

/** Names the sessions that block others in this database, or hold back its vacuum. */
export async function checkSessions(
  read: Run,
  { waitMs, openMs, laterTransactions }: typeof defaultLimits = defaultLimits,
): Promise<readonly Finding[]> {
  const ifDenied = (error: unknown): [] => {
    if (sqlStateOf((error as Error).cause) === '42501') return []
    throw error
  }
  const blockers = await read(blockersSql, [waitMs]).catch(ifDenied)
  const oldest = await read(oldestSql, [openMs, laterTransactions]).catch(ifDenied)
  return [
    ...blockers.map(([session, waiters]): Finding => ({
      check: 'workers',
      severity: 'warning',
      problem: `A session blocks others: ${String(session)}. Waiting for its locks: ${String(waiters)}.`,
      remedy,
    })),
    ...oldest.map(([session, age]): Finding => ({
      check: 'retention',
      severity: 'warning',
      problem: `A session holds back vacuum, so leasing slows down: ${String(session)}. Transactions since: ${String(age)}.`,
      remedy,
    })),
  ]
}
