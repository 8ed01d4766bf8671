/*
 * The connections of one storage, in four pools:
 *
 * - `own` runs the statements of the store. No code of the application runs while one of these is in use.
 * - `probes` reads uncommitted rows. A transaction on `own` may wait for such a read, so they cannot share a pool.
 * - `lifeline` has one connection for heartbeats, and for ending statements. It answers while `own` is used up.
 * - `lent` has the transactions of handlers and of `bus.transaction`. It stays empty if an ORM opens those.
 *
 * After a failover, the former source may keep its connections open, and answer reads with old rows. So once a login has
 * reached another server, all pools close their connections to the previous one.
 */
import { setTimeout as delay } from 'node:timers/promises'
import { StoreUnavailableError, systemClock, type Telemetry } from '@litebus/core'
import { withTimeout } from '@litebus/core/adapter'
import { errnoOf, errors, ifServerSays, isFull } from '../errors/server-errors.ts'
import { translateError } from '../errors/translate-error.ts'
import type { ResolvedOptions } from '../options.ts'
import { isolationOf } from './isolation.ts'
import type { Answer, Run } from '../sql/rows.ts'
import type { Isolation } from '../transaction/library.ts'
import { answerOf, asBytes, plainResults, query, type DriverConnection } from './driver.ts'
import { createKill, type Kill } from './kill.ts'
import { Logins } from './logins.ts'
import { Pool, type PoolOptions } from './pool.ts'
import { endSession, sessionOf, type Session } from './sessions.ts'

/** A connection that the storage has opened. */
export interface OwnConnection {
  readonly driver: DriverConnection
  readonly session: Session
}

export type OwnPool = Pool<OwnConnection>

/** The time limit of a statement. */
interface Limit {
  /** Completes the words "Could not". */
  readonly doing: string
  readonly limitMs: number
  /** Whether the statement can commit. */
  readonly mayCommit: boolean
}

/** The pools of one storage. */
export interface Connections extends Readonly<Record<'own' | 'probes' | 'lifeline' | 'lent', OwnPool>> {
  /** Aborts when the storage is closed. */
  readonly closed: AbortSignal
  /**
   * Waits for the answer to a statement. If none comes in time, it throws, and takes the connection from the caller.
   * The connection counts towards its pool until the statement has ended on the server.
   */
  within<T>(answer: Promise<T>, from: readonly [OwnPool, OwnConnection], limit: Limit): Promise<T>
  /**
   * Adapts a statement of the store to a session of the application. Under MariaDB's snapshot isolation, locking a row that
   * is newer than the snapshot would roll the whole transaction back. The store's statements expect the latest row instead.
   * MariaDB's `sql_safe_updates` would refuse a delete that joins a list of keys.
   */
  readonly forApplication: (sql: string) => string
  /** Whether a session is on the server that the storage's latest login has reached. */
  readonly isCurrent: (session: Session) => boolean
  /**
   * The lifeline replaces a connection at once if its commit is late, since the network may have lost that connection. But
   * the commit may be waiting for a replica instead, and each further one would then leave another session behind. So a
   * transaction on the lifeline begins with this check, which also ends the earlier session if that is idle.
   *
   * @throws StoreUnavailableError while the earlier commit is running.
   */
  assertLifelineFree(run: Run): Promise<void>
  /** Whether `within` has taken a connection from its caller. */
  isGivenUp(connection: OwnConnection): boolean
  /**
   * Ends a session whose socket is closed, since the server may not have noticed that, and would keep its locks. If the
   * server cannot be asked now, the next new connection does it. With `mayCommit`, a running statement is left alone.
   */
  end(session: Session, mayCommit?: boolean): Promise<void>
  /** Ends a session by its number. */
  readonly kill: Kill
  close(): Promise<void>
}

const ownSize = 5
const probesSize = 2
const lentSize = 10
const idleMs = 10_000
/** How long the pools stop growing after the server has refused a connection. */
const shrunkMs = 10_000
/** How long `close` waits for the connections that are in use. */
const closeMs = 1000
/** The most sessions that wait to be ended. Without a connection to the server, no further ones arise. */
const maxOrphans = 1000

/** Makes the store's own connections independent of the application's driver options. */
const ownOptions = {
  ...{ ...plainResults, typeCast: false, queryFormat: undefined, flags: undefined },
  ...{ multipleStatements: true, trace: false },
}

/**
 * Makes them independent of the server's defaults. The store waits at most a second for any lock, and then starts again.
 * With `wait_timeout`, the server ends the transaction of a process that is frozen or has vanished.
 */
const ownSettings = (idleLimitMs: number): string =>
  `SET autocommit = 1, completion_type = 0, sql_mode = 'STRICT_ALL_TABLES,NO_ENGINE_SUBSTITUTION',
    sql_safe_updates = 0, sql_select_limit = 18446744073709551615, innodb_lock_wait_timeout = 1, lock_wait_timeout = 1,
    wait_timeout = ${String((3 * idleLimitMs) / 1000)} /*M! , in_predicate_conversion_threshold = 0 */`

/** Only MariaDB has this setting, and only in its later versions. */
const noSnapshotIsolation = 'innodb_snapshot_isolation = OFF'

/** Runs a statement of the storage on one of its connections. */
export function runOn({ driver }: OwnConnection, sql: string): Promise<Answer> {
  return query(driver, { sql }).then(answerOf)
}

/** Runs statements in one round trip, and returns the answer to each. After an error, the server skips the rest. */
export function runAllOn({ driver }: OwnConnection, statements: readonly string[]): Promise<Answer[]> {
  return query(driver, { sql: statements.join(';') }).then((result) =>
    (statements.length > 1 ? (result as unknown[]) : [result]).map(answerOf),
  )
}

/** Creates the pools. They connect when they are first used. */
export function createConnections(options: ResolvedOptions, telemetry: Telemetry): Connections {
  const { config, connectTimeoutMs, statementTimeoutMs, logger } = options
  const closing = new AbortController()
  const logins = new Logins(config, connectTimeoutMs, closing.signal, telemetry)
  const kill = createKill(logger)
  const givenUp = new WeakSet<OwnConnection>()
  /** The sessions that could not be ended yet, and whether each may be committing. */
  const orphans = new Map<Session, boolean>()
  /** The session that the lifeline has given up, until it is known to have ended. */
  let lateLifeline: { readonly session: Session; readonly mayCommit: boolean } | undefined
  let hasSnapshotIsolation = false
  let currentServer: string | undefined
  const isCurrent = ({ server }: Session): boolean => server === currentServer

  async function open(overrides: object, level: Isolation, settings?: string): Promise<OwnConnection> {
    const driver = await logins.open(overrides)
    const run: Run = async (sql) => answerOf(await query(driver, { sql, ...asBytes }))
    const setUp = async (): Promise<OwnConnection> => {
      await run(`SET SESSION TRANSACTION ISOLATION LEVEL ${level.toUpperCase()}`)
      if (settings !== undefined) {
        await run(settings)
        hasSnapshotIsolation = await run(`SET ${noSnapshotIsolation}`).then(
          Boolean,
          ifServerSays([errors.unknownVariable], false),
        )
      }
      for (const [session, mayCommit] of orphans) {
        // The entry is removed first, so that a server which refuses KILL cannot make every login fail.
        orphans.delete(session)
        await endSession(run, kill, session, mayCommit)
      }
      const session = await sessionOf(run)
      currentServer = session.server
      return { driver, session }
    }
    return withTimeout(setUp(), { clock: systemClock, limitMs: connectTimeoutMs }).catch((error: unknown) => {
      driver.stream.destroy()
      throw translateError('set up a connection', error)
    })
  }
  /** Work needs a connection of every pool. So if the server is full, the largest pool gives one up for an empty one. */
  function makeRoom(refused: OwnPool, error: unknown): boolean {
    if (!isFull(error)) return false
    const largest = pools.reduce((most, pool) => (pool.count > most.count ? pool : most))
    const canGive = refused.count === 0 && largest.count > 1
    for (const pool of pools) pool.shrink(pool.count - Number(canGive && pool === largest), shrunkMs)
    return canGive
  }
  const pools: OwnPool[] = []
  function poolOf(options: Omit<PoolOptions<OwnConnection>, 'waitMs' | 'makeRoom' | 'isCurrent'>): OwnPool {
    const pool: OwnPool = new Pool({
      ...options,
      waitMs: connectTimeoutMs,
      makeRoom: (error) => makeRoom(pool, error),
      isCurrent: ({ session }) => isCurrent(session),
    })
    pools.push(pool)
    return pool
  }
  const ownPool = (size: number, idleLimitMs: number): OwnPool =>
    poolOf({
      size,
      idleMs: idleLimitMs,
      remedy: 'the server is slow, or another session has locked a table of LiteBus',
      open: () => open(ownOptions, 'read committed', ownSettings(idleLimitMs)),
    })
  const own = ownPool(ownSize, idleMs)
  const probes = ownPool(probesSize, idleMs)
  // Its session shows that this process is alive, so it has to outlast a blocked event loop.
  const lifeline = ownPool(1, 1_200_000)
  const lent = poolOf({
    size: config.options.connectionLimit || lentSize,
    idleMs,
    remedy: 'raise connectionLimit in the option connection, or shorten the transactions',
    open: () => open({}, isolationOf(options)),
  })

  /** Returns false if the session may still be committing. */
  async function tryToEnd(session: Session, mayCommit: boolean): Promise<boolean> {
    const connection = await lifeline.acquire().catch(() => undefined)
    const postpone = (): boolean => {
      if (orphans.size < maxOrphans) orphans.set(session, mayCommit)
      return !mayCommit
    }
    if (connection === undefined) return postpone()
    const ending = endSession((sql) => runOn(connection, sql), kill, session, mayCommit)
    try {
      const hasEnded = await withTimeout(ending, { clock: systemClock, limitMs: statementTimeoutMs })
      lifeline.release(connection)
      return hasEnded
    } catch (error) {
      lifeline.discard(connection)
      // A server that has refused the question would refuse it again.
      return postpone() || errnoOf(error) !== undefined
    }
  }
  async function giveUp(
    answer: Promise<unknown>,
    [pool, connection]: readonly [OwnPool, OwnConnection],
    mayCommit: boolean,
  ): Promise<void> {
    givenUp.add(connection)
    const { session, driver } = connection
    // Nobody waits for the answer any more, so it must not keep the process alive.
    driver.stream.unref()
    const state = { isAnswered: false }
    void Promise.allSettled([answer]).then(() => (state.isAnswered = true))
    // The lifeline cannot end its own statement, so its next connection does that.
    if (pool === lifeline) lateLifeline ??= { session, mayCommit }
    else
      while (!(await tryToEnd(session, mayCommit)) && !state.isAnswered && !closing.signal.aborted)
        await delay(1000, undefined, { ref: false })
    pool.discard(connection)
  }
  return {
    own,
    probes,
    lifeline,
    lent,
    closed: closing.signal,
    within: (answer, from, { doing, limitMs, mayCommit }) =>
      withTimeout(answer, {
        clock: systemClock,
        limitMs,
        onLate() {
          void giveUp(answer, from, mayCommit)
          const outcome = mayCommit
            ? 'it is unknown whether the transaction has committed. If the server has a semi-synchronous replica, check that it is connected'
            : 'nothing was written'
          return new StoreUnavailableError(
            `Could not ${doing}: there was no answer from MySQL within ${String(limitMs)} ms; ${outcome}`,
            { reason: 'unreachable' },
          )
        },
      }),
    forApplication: (sql) =>
      hasSnapshotIsolation
        ? `SET STATEMENT ${noSnapshotIsolation}, sql_safe_updates = 0 FOR ${sql}`
        : `/*M! SET STATEMENT sql_safe_updates = 0 FOR */ ${sql}`,
    isCurrent,
    kill,
    async assertLifelineFree(run) {
      if (lateLifeline === undefined) return
      const { session, mayCommit } = lateLifeline
      const hasEnded = await endSession(run, kill, session, mayCommit).catch((error: unknown) => {
        if (errnoOf(error) === undefined) throw error
        return true
      })
      if (!hasEnded)
        throw new StoreUnavailableError(
          'Could not show that this process is alive, because its last commit is still running. If the server has a semi-synchronous replica, check that it is connected',
        )
      lateLifeline = undefined
    },
    isGivenUp: (connection) => givenUp.has(connection),
    end: async (session, mayCommit = false) => {
      await tryToEnd(session, mayCommit)
    },
    async close() {
      const closed = pools.map((pool) => pool.close(closeMs))
      closing.abort(new StoreUnavailableError('The storage is closed'))
      await Promise.all(closed)
    },
  }
}
