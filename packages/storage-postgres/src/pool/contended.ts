import { StoreUnavailableError } from '@litebus/core'
import { isLockTimeout } from '../errors/translate-error.ts'
import type { Run } from '../sql/statement.ts'
import { admitFirst, ConnectionBudget, waitIn, type Waiters } from './connection-budget.ts'
import type { LockMonitor } from './lock-monitor.ts'
import type { ConnectionSource, WaitLimit } from './own-connection.ts'

/** A transaction of the store that may have to wait for a lock of the application. */
export interface ContendedCall<T> {
  /** Description of the operation, for error messages. */
  readonly doing: string
  /**
   * A name that is equal for calls that need the same lock. It is never included in errors or logs.
   *
   * @defaultValue unknown
   */
  readonly lock?: string | undefined
  /** The longest wait for a lock. @defaultValue the statement timeout */
  readonly limitMs?: number
  /** Takes the place of the first transaction. It has to apply the lock timeout itself, and answers undefined if it has done nothing. */
  readonly firstTry?: (lockTimeoutMs: number) => Promise<T | undefined>
}

/** Runs a {@link ContendedCall} in a transaction. The work may be rolled back and repeated. */
export type RunContended = <T>(call: ContendedCall<T>, work: (run: Run) => Promise<T>) => Promise<T>

type RunTransaction = <T>(doing: string, work: (run: Run) => Promise<T>, lockTimeoutMs?: number) => Promise<T>

/**
 * The lock timeout for a call without a permit, when too many connections are already waiting for locks. It
 * keeps such a try as short as the store's other statements.
 */
const briefMs = 20
/**
 * How long a call first waits for its lock before it passes its permit on. The time doubles with each try,
 * since many transactions may be queued for the lock in the server.
 */
const firstTurnMs = 1000
const firstPauseMs = 25
const longestPauseMs = 1000

/**
 * Calls `work` once with the lock timeout that it may use: `waitMs` if a permit is free, and otherwise
 * `briefMs`.
 */
export async function withLockTimeout<T>(
  { pool, clock }: ConnectionSource,
  waitMs: number,
  work: (lockTimeoutMs: number) => Promise<T>,
): Promise<T> {
  const permit = await ConnectionBudget.of(pool).forLockWait({ clock, limitMs: 0 })
  return work(permit === undefined ? briefMs : waitMs).finally(() => permit?.release())
}

/**
 * Creates `Database.contended`. A call waits for a lock in the server only while it has a permit from the
 * pool's budget. Without a permit, it makes brief tries and waits in this process between them. So a call
 * whose own lock is free is not held up by blocked calls.
 */
export function createContended(
  { pool, clock, statementTimeoutMs }: ConnectionSource,
  locks: LockMonitor,
  transaction: RunTransaction,
): RunContended {
  const budget = ConnectionBudget.of(pool)
  // Keeps the calls for one lock in their order, even while the first call is pausing between two tries.
  const perLock = createNamedSemaphores(1)
  // These limit how many brief tries can queue in the pool ahead of a lease renewal. Repeated tries have
  // their own limit, so that they do not delay first tries.
  const firstTries = createNamedSemaphores(8)
  const laterTries = createNamedSemaphores(1)

  return async <T>(call: ContendedCall<T>, work: (run: Run) => Promise<T>): Promise<T> => {
    const { doing, lock, limitMs = statementTimeoutMs } = call
    const startedAt = clock.monotonic()
    const remaining = (): WaitLimit => ({ clock, limitMs: startedAt + limitMs - clock.monotonic() })
    let cause: unknown
    let isFirst = true
    const attempt = async (lockTimeoutMs: number): Promise<{ readonly result: T } | undefined> => {
      try {
        const trying = isFirst ? call.firstTry?.(lockTimeoutMs) : undefined
        isFirst = false
        return { result: (await trying) ?? (await transaction(doing, work, lockTimeoutMs)) }
      } catch (error) {
        if (!isLockTimeout(error)) throw error
        cause = error.cause
        return undefined
      }
    }
    const repeat = async (): ReturnType<typeof attempt> => {
      let turnMs = firstTurnMs
      for (let pauseMs = 0; ; pauseMs = Math.min(Math.max(2 * pauseMs, firstPauseMs), longestPauseMs)) {
        const permit = await budget.forLockWait({ clock, limitMs: Math.min(pauseMs, remaining().limitMs) })
        let done
        if (permit === undefined)
          done = await (pauseMs === 0 ? firstTries : laterTries)('', remaining(), () => attempt(briefMs))
        else {
          // The lock timeout has to expire before the statement timeout, which would close the connection.
          const waitMs = Math.min(turnMs, remaining().limitMs, 0.9 * statementTimeoutMs)
          turnMs *= 2
          done = await attempt(Math.max(briefMs, waitMs)).finally(() => {
            permit.release()
          })
        }
        if (done !== undefined || remaining().limitMs <= 0) return done
      }
    }
    const slow = clock.schedule(0.6 * limitMs, locks.sample)
    try {
      const done = await (lock === undefined ? repeat() : perLock(lock, remaining(), repeat))
      if (done !== undefined) return done.result
    } finally {
      slow.cancel()
    }
    const found =
      cause === undefined ? 'earlier calls were still waiting' : 'a lock was not available (SQLSTATE 55P03)'
    throw new StoreUnavailableError(
      `Could not ${doing} within ${String(limitMs)} ms: ${found}${locks.describe(limitMs) || locks.describeOldest(limitMs)}`,
      { cause },
    )
  }
}

/**
 * Runs `work` once the semaphore with this name admits it. Resolves with undefined if that does not happen
 * within the time limit.
 */
type NamedSemaphores = <T>(
  name: string,
  waitLimit: WaitLimit,
  work: () => Promise<T>,
) => Promise<T | undefined>

/** Creates a semaphore of the given size for each name that is in use. */
function createNamedSemaphores(size: number): NamedSemaphores {
  const semaphores = new Map<string, { held: number; readonly waiters: Waiters }>()
  return async (name, waitLimit, work) => {
    const semaphore = semaphores.get(name) ?? { held: 0, waiters: new Set() }
    semaphores.set(name, semaphore)
    if (semaphore.held < size) semaphore.held += 1
    else if (!(await waitIn(semaphore.waiters, waitLimit))) return undefined
    try {
      return await work()
    } finally {
      if (semaphore.waiters.size > 0) admitFirst(semaphore.waiters)
      else if (--semaphore.held === 0) semaphores.delete(name)
    }
  }
}
