/*
 * Ends the transactions of clients that are gone, so that they do not keep their locks. TCP keepalive covers a host that
 * has vanished, `Orphans` a broken connection of this process, and `StaleTransactions` another process that is frozen.
 */
import { createHash, randomBytes } from 'node:crypto'
import type { Clock, LogFields, Logger } from '@litebus/core'
import { errorFields } from '@litebus/core/adapter'
import { createLogThrottle } from '@litebus/core/internal'
import { sqlStateOf } from '../errors/translate-error.ts'
import type { OwnConnection } from '../pool/own-connection.ts'
import type { AxisNames } from '../sql/names.ts'
import type { Row, Run } from '../sql/statement.ts'

/** Application work may be idle for long. With the usual nine probes, the server notices a vanished host within a minute. */
const keepAliveSettings = Object.entries({ tcp_keepalives_idle: '20', tcp_keepalives_interval: '4' })
const forTransaction = keepAliveSettings.map(([name, value]) => `set local ${name} = ${value}; `).join('')
/** A pooler greets its clients with a process id of its own making, so this leaves its sessions alone. */
const forSession = `select ${keepAliveSettings.map(([name, value]) => `set_config('${name}', '${value}', false)`).join(', ')}
  where pg_backend_pid()::text = $1`

/** By client, whether its session has `keepAliveSettings`. */
const hasKeepAlive = new WeakMap<object, boolean>()

/** Sets the keepalive of a direct connection once, which saves two statements per transaction. */
export async function keepSessionAlive({ client, run }: OwnConnection): Promise<void> {
  if (hasKeepAlive.has(client)) return
  const { processID } = client as { readonly processID?: unknown }
  hasKeepAlive.set(client, (await run(forSession, [String(processID)])).rows.length > 0)
}

/** The statements that a transaction of this client still needs, each with its semicolon. */
export function keepAliveSql(client: object): string {
  return hasKeepAlive.get(client) === true ? '' : forTransaction
}

/**
 * Ends the sessions of transactions whose connection broke. The server may not notice, as behind a load balancer that has
 * forgotten the connection, and would keep their locks.
 */
interface Orphans {
  /** Runs a transaction, and remembers its session if the connection breaks. */
  watch<T>(connection: OwnConnection, transaction: () => Promise<T>): Promise<T>
  /** Ends the remembered sessions through another connection; undefined if there are none. */
  end(connection: OwnConnection): Promise<void> | undefined
}

/**
 * The activity of a session, or of all for `null`, as the login sees it. After `SET ROLE`, even the login's own sessions are hidden,
 * and cannot be ended. The role returns at the end of the statement, whose permissions were checked at its start.
 */
export const activityAsLogin = (pid: string): string =>
  `pg_stat_get_activity(case when set_config('role', 'none', true) is not null then ${pid} end)`
const activityAsRole = (pid: string): string => `pg_stat_get_activity(${pid})`

const maxOrphans = 1000
/** Process ids are reused, so a session is identified by its start too. */
const sessionStart = 'extract(epoch from backend_start)::text'
/** Undefined behind a pooler, which gives the session to other clients, and reports a process id of its own making. */
const sessions = new WeakMap<object, Row | undefined>()

export function createOrphans(logger: Logger): Orphans {
  const orphans: Row[] = []
  /** A role may lack the privileges for this, which must not fail the work that the connection was taken for. */
  const tryRun = async (connection: OwnConnection, text: string, values: Row): Promise<Row | undefined> => {
    try {
      return (await connection.run(text, values)).rows[0]
    } catch (error) {
      if (connection.isBroken()) throw error
      logger.warn(
        'the transaction of a broken connection may keep its locks: let the role execute pg_stat_get_activity and pg_terminate_backend',
        errorFields(error),
      )
      return undefined
    }
  }
  const endAll = async (connection: OwnConnection): Promise<void> => {
    for (let session = orphans.pop(); session !== undefined; session = orphans.pop()) {
      try {
        // Interrupting the wait for a standby would expose a commit that is not replicated.
        await tryRun(
          connection,
          `select pg_terminate_backend(pid)::text from ${activityAsLogin('$1::integer')}
          where ${sessionStart} = $2 and wait_event is distinct from 'SyncRep'`,
          session,
        )
      } catch (error) {
        orphans.push(session)
        throw error
      }
    }
  }
  return {
    async watch(connection, transaction) {
      const { client } = connection
      const { processID } = client as { readonly processID?: unknown }
      // Not within the transaction: after a query, the application could no longer set its isolation level.
      if (typeof processID === 'number' && !sessions.has(client)) {
        const text = `select pid::text, ${sessionStart} from ${activityAsLogin('pg_backend_pid()')} where pid::text = $1`
        sessions.set(client, await tryRun(connection, text, [String(processID)]))
      }
      const session = sessions.get(client)
      connection.onBroken(() => {
        if (session !== undefined && orphans.length < maxOrphans) orphans.push(session)
      })
      return transaction()
    },
    end: (connection) => (orphans.length === 0 ? undefined : endAll(connection)),
  }
}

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

const transactionStart = 'extract(epoch from a.xact_start)::text'
/** Leaves out a commit in progress, whose lease is gone already. */
const isWaiting = "a.wait_event_type in ('Client', 'Lock')"

type Activity = typeof activityAsRole

/** A younger transaction may have begun before its lease was taken. The start of a hidden one is null. */
function findSql({ queue }: AxisNames, activity: Activity): string {
  return `with a as materialized (
      select a.pid, ${transactionStart} as started_at, right(a.application_name, ${String(digestLength)}) as owner
      from ${activity('null::integer')} a
      where a.datid = (select d.oid from pg_catalog.pg_database d where d.datname = current_database())
        and a.application_name ~ $1::text
        and (a.backend_start is null or ${isWaiting} and a.xact_start < current_timestamp - interval '1 second')
        and ($2::boolean or a.pid = any (array(
          select unnest(pg_catalog.pg_blocking_pids(l.pid)) from pg_catalog.pg_locks l where not l.granted)))
    ), stale as materialized (
      select o.owner from (select distinct owner from a offset 0) o where not exists (
        select from ${queue} q where q.lease_expires_at > clock_timestamp()
          and starts_with(encode(sha256(convert_to(q.owner, 'UTF8')), 'hex'), o.owner) offset 0)
    ) select a.pid::text, a.started_at from a join stale using (owner)`
}

/** Checks the transaction again, since a pooler may have given its session to another client. */
function endSql(activity: Activity): string {
  return `select pg_terminate_backend(a.pid)::text from ${activity('$1::integer')} a
  where ${transactionStart} = $2::text and ${isWaiting}`
}

/** Creates the search of one store. `run` has to work while the pool is exhausted. */
export function createStaleTransactions(
  run: (doing: string, ...statement: Parameters<Run>) => ReturnType<Run>,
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

  /** Ends what `activity` shows. Returns the log fields of a session that is hidden or may not be ended, if there is one. */
  const endAll = async (activity: Activity, isAll: boolean): Promise<LogFields | undefined> => {
    let obstacle: LogFields | undefined
    // After any other failure, the next renewal searches again.
    const noteRefusal = (error: unknown): [] => {
      if (sqlStateOf((error as Error).cause) === '42501') obstacle = errorFields(error)
      return []
    }
    for (const session of await run(doing, findSql(axis, activity), [ofOthers, isAll]).catch(noteRefusal)) {
      const fields = { processId: Number(session[0]) }
      if (session[1] === null) obstacle = fields
      else if ((await run(doing, endSql(activity), session).catch(noteRefusal)).length > 0)
        logger.warn('a transaction of another instance was ended, because it has outlived its lease', fields)
    }
    return obstacle
  }
  const search = async (): Promise<void> => {
    isSearching = true
    while (wanted.size > 0) {
      const isAll = wanted.has('all')
      wanted.clear()
      const obstacle = (await endAll(activityAsRole, isAll)) && (await endAll(activityAsLogin, isAll))
      if (obstacle !== undefined && throttle() > 0)
        logger.warn(
          'the transactions of a frozen instance may keep their locks, since this login cannot see or end them: let all instances use one login, which may execute pg_stat_get_activity and pg_terminate_backend, or grant it pg_read_all_stats and pg_signal_backend',
          obstacle,
        )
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

const maxNameBytes = 63

/**
 * SQL that appends a mark to the `application_name` of a client until its transaction ends. Other sessions can read it, also
 * behind a pooler. A lock would need a query, after which the application could no longer set its isolation level.
 */
export function setMark(client: object, mark: string): string {
  const { connectionParameters } = client as {
    readonly connectionParameters?: { application_name?: unknown }
  }
  const given = connectionParameters?.application_name
  const name = typeof given === 'string' ? `${given.slice(0, maxNameBytes - mark.length - 1)} ${mark}` : mark
  // `SET` takes no parameters.
  return `set local application_name = '${name.replaceAll(/[^ -~]|['\\]/gu, '_')}'`
}
