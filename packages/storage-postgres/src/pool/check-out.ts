/* Takes a client from the pool within a time limit, and explains a wait that was in vain. */
import type pg from 'pg'
import { StoreUnavailableError, type Clock, type Logger } from '@litebus/core'
import { absenceOf } from '@litebus/core/adapter'
import { fullServerRemedy, isServerFull, loginFault, sqlStateOf } from '../errors/translate-error.ts'
import type { PostgresPool, PostgresPoolClient } from '../sql/postgres-client.ts'
import { isWaitingForPassword } from './failed-logins.ts'
import type { LockMonitor } from './lock-monitor.ts'
import { PoolGate } from './pool-gate.ts'

/** The pool from which the store takes connections, and how it waits for them. */
export interface PoolSource {
  readonly pool: PostgresPool
  readonly clock: Clock
  /** Milliseconds to wait for a connection. */
  readonly connectTimeoutMs: number
  /**
   * Receives a warning when the first connection is slow to open, or when the application has returned a connection
   * to the pool with its transaction still open.
   */
  readonly logger: Logger
  /**
   * Decides what happens when the server refuses a connection because of its connection limit. If true, the
   * check-out rejects, and the caller of `withConnection` has to try again. By default, the check-out keeps
   * waiting for a connection until `connectTimeoutMs` has passed.
   */
  readonly handlesRefusal?: boolean
  /** Finds the locks that statements wait for, to name them in timeout errors. */
  readonly locks?: LockMonitor
}

/** The error of a pool of `pg` whose connections have all stayed in use for its `connectionTimeoutMillis`. It has no code. */
const poolTimeout = 'timeout exceeded when trying to connect'

/**
 * Checks a client out of the pool, with a timeout. The error listener is attached in the pool's callback. If
 * it were attached only after a promise had resolved, a connection that was lost in between would emit an
 * unhandled error and crash the process.
 *
 * @throws StoreUnavailableError on timeout, or if the pool ends; a client that arrives later is released at once.
 */
export function checkOut(
  { pool, clock, logger, locks, connectTimeoutMs: limitMs, handlesRefusal = false }: PoolSource,
  doing: string,
  onError: (error: Error) => void,
): Promise<PostgresPoolClient> {
  return new Promise((resolve, reject) => {
    let isOver = false
    let stopTimers: (() => void) | undefined
    const gate = PoolGate.of(pool)
    const endWait = (): void => {
      isOver = true
      stopTimers?.()
    }
    const giveUp = (found: string, options?: ErrorOptions): void => {
      endWait()
      gate.cancel(onAnswer)
      reject(new StoreUnavailableError(`Could not ${doing}: ${found}`, { ...options, reason: 'unreachable' }))
    }
    // A pool of the application may give up sooner than the store.
    const waitMs = Math.min(
      limitMs,
      Number((pool as Partial<pg.Pool>).options?.connectionTimeoutMillis) || limitMs,
    )
    const startTimers = (): void => {
      if (isOver) return
      const slow = locks && connected.has(pool) ? clock.schedule(waitMs / 2, locks.sample) : undefined
      // A single timer, unlike the two of `startTimeout`, expires before an equal timeout of the pool, whose error explains nothing.
      const timer = clock.schedule(limitMs, () => {
        const { remedy, ...options } = shortageOf(pool, locks?.describe(limitMs))
        giveUp(`there was no connection of the pool within ${String(limitMs)} ms${remedy}`, options)
      })
      const silence = connected.has(pool)
        ? undefined
        : absenceOf(pool, { logger, clock }).warnOfSilence(silent, { doing })
      const waits = waitsFor(pool).add(giveUp)
      stopTimers = () => {
        timer.cancel()
        slow?.cancel()
        silence?.cancel()
        waits.delete(giveUp)
      }
    }
    const onAnswer = (error: Error | undefined, client: PostgresPoolClient | undefined): void => {
      const late = isOver
      if (isServerFull(error) && !late && !handlesRefusal) {
        gate.connect(onAnswer)
        return
      }
      endWait()
      if (client !== undefined) connected.add(pool)
      const lockWaits = error?.message === poolTimeout ? locks?.describe(waitMs) : undefined
      if (lockWaits)
        giveUp(`there was no connection of the pool within ${String(waitMs)} ms${lockWaits}`, {
          cause: error,
        })
      else if (client === undefined) reject(error ?? new Error('the pool returned no client'))
      else if (late) gate.giveBack(client)
      else {
        client.on('error', onError)
        resolve(client)
      }
    }
    if ((pool as Partial<pg.Pool>).ending === true) {
      giveUp('the pool was closed')
      return
    }
    // A pool of `pg` hands out an idle connection in the next tick, so the timers are rarely needed in that case.
    const { hasSpare } = gate
    if (!hasSpare) startTimers()
    gate.connect(onAnswer)
    if (hasSpare) process.nextTick(startTimers)
  })
}

/**
 * Explains a wait for a connection that has timed out. `lockWaits` describes the locks that connections are waiting for.
 * It replaces the advice to enlarge the pool, because further connections would only wait for those locks too.
 */
export function shortageOf(pool: PostgresPool, lockWaits = ''): ErrorOptions & { readonly remedy: string } {
  const { limit, refusal, loginFailure } = PoolGate.of(pool)
  if (isWaitingForPassword(pool))
    return { remedy: '; the password function of the connection has not returned' }
  if (loginFailure !== undefined) return { remedy: `; ${loginFault(loginFailure)}`, cause: loginFailure }
  if (limit === Infinity) {
    const advice =
      '; if all its connections are in use, raise max of the pool; behind a pooler, raise its pool size first'
    return { remedy: lockWaits || (connected.has(pool) ? advice : '') }
  }
  return {
    remedy: `; the server allows no more connections (SQLSTATE ${String(sqlStateOf(refusal?.error))})${lockWaits || `: ${fullServerRemedy}`}`,
    cause: refusal?.error,
  }
}

type Waits = Set<(found: string) => void>
const waitsByPool = new WeakMap<PostgresPool, Waits>()

/**
 * Returns the pending check-outs of a pool, each as a function that rejects that check-out. After `pool.end()`,
 * `pg` never answers the callers that are waiting for a connection. So this function also adds a listener that
 * rejects all pending check-outs when the ending pool removes its last connection.
 */
function waitsFor(pool: PostgresPool): Waits {
  const known = waitsByPool.get(pool)
  if (known !== undefined) return known
  const waits: Waits = new Set()
  waitsByPool.set(pool, waits)
  const ofPg = pool as Partial<pg.Pool>
  if (ofPg.ending === false)
    ofPg.on?.('remove', () => {
      if (ofPg.ending === true && ofPg.totalCount === 0)
        for (const giveUp of waits) giveUp('the pool was closed')
    })
  return waits
}

const silent = 'PostgreSQL does not answer yet: check its address, the network, and the size of the pool'
/** Pools that have connected at least once. */
const connected = new WeakSet<PostgresPool>()

/** Whether the pool has ever supplied a connection. */
export function hasConnected(pool: PostgresPool): boolean {
  return connected.has(pool)
}
