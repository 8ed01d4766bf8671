import type { Clock } from '@litebus/core'
import type { Row, Run } from '../sql/statement.ts'

/** Explains timeouts. A lock wait is visible only while it lasts, so slow calls take a sample before they time out. */
export interface LockMonitor {
  /** Reads the lock waits of the store's role in the background, at most once a second. */
  readonly sample: () => void
  /**
   * A clause for the error of a call that has waited this long: the lock that a server process waits for, or else those that
   * most connections wait for, with their holders. Empty if none is known.
   */
  describe(waitedMs: number, processId?: unknown): string
  /** A clause for an error that names the oldest writing transaction, the likely holder of a lock for which nobody waits in the server. */
  describeOldest(waitedMs: number): string
}

const intervalMs = 1000
const maxDescribed = 3

/** The session `a`, without its query, which may contain data. */
export const describedSession = `concat_ws(', ', coalesce('process ' || a.pid, 'a prepared transaction'), 'application ' || nullif(a.application_name, ''),
  'role ' || a.usename, 'in a transaction for ' || round(extract(epoch from clock_timestamp() - a.xact_start)) || ' s')`

/** The holder is at the end of a chain: the second waiter for a row is blocked by the first. After `SET ROLE`, only `pg_locks` shows waits. */
const waitsSql = `with recursive chain(waiter, pid) as (
    (select a.pid, a.pid from pg_catalog.pg_stat_activity a
      where a.datname = current_database() and a.usename = session_user
        and a.pid in (select l.pid from locks l where not l.granted) limit 100)
    union select c.waiter, unnest(pg_catalog.pg_blocking_pids(c.pid)) from chain c
  ), locks as materialized (select * from pg_catalog.pg_locks l where not l.granted or l.locktype = 'tuple')
  (select distinct on (c.waiter) c.waiter::text,
      case when l.locktype in ('tuple', 'transactionid') then 'a row lock' when l.locktype = 'advisory' then 'an advisory lock' else 'a lock' end
        || coalesce(' on ' || l.relation::regclass::text, '') || ', held by ' || ${describedSession}
    from chain c join locks l on l.pid = c.waiter left join pg_catalog.pg_stat_activity a on a.pid = c.pid
    where c.pid <> c.waiter and cardinality(pg_catalog.pg_blocking_pids(c.pid)) = 0 order by c.waiter, l.relation)
  union all (select null, ${describedSession} from pg_catalog.pg_stat_activity a
    where a.datname = current_database() and a.backend_xid is not null order by age(a.backend_xid) desc limit 1)`

/** Creates a monitor that reads through `read`. */
export function createLockMonitor(clock: Clock, read: Run): LockMonitor {
  let last: { readonly at: number; readonly rows: readonly Row[] } = { at: -Infinity, rows: [] }
  let isReading = false
  const rowsWithin = (ms: number): readonly Row[] =>
    clock.monotonic() - last.at <= ms + intervalMs ? last.rows : []
  return {
    sample() {
      if (isReading || clock.monotonic() - last.at < intervalMs) return
      isReading = true
      void read(waitsSql, [])
        .catch(() => [])
        .then((rows) => {
          last = { at: clock.monotonic(), rows }
          isReading = false
        })
    },
    describe(waitedMs, processId) {
      const waits = rowsWithin(waitedMs).filter(([waiter]) => waiter !== null)
      const own = waits.find(([waiter]) => Number(waiter) === processId)
      if (own !== undefined) return `; it waited for ${String(own[1])}`
      return [...Map.groupBy(waits, ([, lock]) => String(lock))]
        .sort(([, a], [, b]) => b.length - a.length)
        .slice(0, maxDescribed)
        .map(([lock, { length }]) => `; ${String(length)} of this role's connections waited for ${lock}`)
        .join('')
    },
    describeOldest(waitedMs) {
      const oldest = rowsWithin(waitedMs).find(([waiter]) => waiter === null)
      return oldest === undefined ? '' : `; the oldest writing transaction is that of ${String(oldest[1])}`
    },
  }
}
