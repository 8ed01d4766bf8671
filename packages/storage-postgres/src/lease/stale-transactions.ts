import { createHash, randomBytes } from 'node:crypto'
import type { Clock, Logger } from '@litebus/core'
import { errorFields } from '@litebus/core/adapter'
import { createLogThrottle } from '@litebus/core/internal'
import type { Database } from '../database/database.ts'
import { sqlStateOf } from '../errors/translate-error.ts'
import type { AxisNames } from '../sql/names.ts'

/**
 * Ends the transactions that a frozen or unreachable process keeps open after it has lost its leases. A process that runs
 * ends its own. The mark names the owner and not the lease, which is unknown when a commit begins the next transaction.
 */
export interface StaleTransactions {
  /** What a transaction under a lease records: `lb:`, then the queue, this store and the owner. */
  markOf(owner: string): string
  /** Searches in the background. That can read the whole queue, so without a takeover it considers only `blocking` ones. */
  end(which: 'all' | 'blocking'): void
}

const digestLength = 8
const digestOf = (text: string): string =>
  createHash('sha256').update(text).digest('hex').slice(0, digestLength)

const startedAt = 'extract(epoch from a.xact_start)::text'
/** Leaves out a commit in progress, whose lease is gone already. */
const isWaiting = "a.wait_event_type in ('Client', 'Lock')"

/** A younger transaction may have begun before its lease was taken. */
function findSql({ queue }: AxisNames): string {
  return `with a as materialized (
      select a.pid, ${startedAt} as started_at, right(a.application_name, ${String(digestLength)}) as owner
      from pg_catalog.pg_stat_activity a
      where a.datname = current_database() and a.application_name ~ $1::text and ${isWaiting}
        and a.xact_start < current_timestamp - interval '1 second'
        and ($2::boolean or a.pid = any (array(
          select unnest(pg_catalog.pg_blocking_pids(l.pid)) from pg_catalog.pg_locks l where not l.granted)))
    ), stale as materialized (
      select o.owner from (select distinct owner from a offset 0) o where not exists (
        select from ${queue} q where q.lease_expires_at > clock_timestamp()
          and starts_with(encode(sha256(convert_to(q.owner, 'UTF8')), 'hex'), o.owner) offset 0)
    ) select a.pid::text, a.started_at from a join stale using (owner)`
}

/** Checks the transaction again, since a pooler may have given its session to another client. */
const endSql = `select pg_terminate_backend(a.pid)::text from pg_stat_get_activity($1::integer) a
  where ${startedAt} = $2::text and ${isWaiting}`

/** Creates the search of one store. `run` has to work while the pool is exhausted. */
export function createStaleTransactions(
  run: Database['run'],
  axis: AxisNames,
  { logger, clock }: { readonly logger: Logger; readonly clock: Clock },
): StaleTransactions {
  const doing = 'end transactions without a lease'
  const prefix = `lb:${digestOf(axis.queue)}`
  const store = randomBytes(3).toString('hex')
  const ofOthers = `${prefix}(?!${store})[0-9a-f]{${String(store.length + digestLength)}}$`
  const throttle = createLogThrottle(clock, 600_000)
  const wanted = new Set<'all' | 'blocking'>()
  let isSearching = false

  /** After any other failure, the next renewal searches again. */
  const reportRefusal = (error: unknown): [] => {
    if (sqlStateOf((error as Error).cause) === '42501' && throttle() > 0)
      logger.warn(
        'the transactions of a frozen instance may keep their locks: let all instances use one role, which may execute pg_stat_get_activity and pg_terminate_backend',
        errorFields(error),
      )
    return []
  }
  const search = async (): Promise<void> => {
    isSearching = true
    while (wanted.size > 0) {
      const values = [ofOthers, wanted.has('all')]
      wanted.clear()
      for (const session of await run(doing, findSql(axis), values).catch(reportRefusal))
        if ((await run(doing, endSql, session).catch(reportRefusal)).length > 0)
          logger.warn('a transaction of another instance was ended, because it has outlived its lease', {
            processId: Number(session[0]),
          })
    }
    isSearching = false
  }
  return {
    markOf: (owner) => prefix + store + digestOf(owner),
    end(which) {
      wanted.add(which)
      if (!isSearching) void search()
    },
  }
}
