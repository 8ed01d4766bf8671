import { StoreUnavailableError, type Clock } from '@litebus/core'
import type { PostgresPool } from './postgres-client.ts'

/** A semaphore for work that would otherwise take every connection of the pool. */
export interface ConnectionSemaphore {
  /** Whether such work leaves no connection to the rest. */
  readonly takesAll: boolean
  /**
   * Runs work as soon as a slot is free, in the order of the calls.
   *
   * @throws StoreUnavailableError when no slot is free in time.
   */
  within<T>(doing: string, work: () => Promise<T>): Promise<T>
}

/** Options of {@link createConnectionSemaphore}. */
export interface ConnectionSemaphoreOptions {
  /** The pool, whose size determines the number of slots. */
  readonly pool: PostgresPool
  /** The clock. */
  readonly clock: Clock
  /** Milliseconds to wait for a slot. */
  readonly limitMs: number
}

/** Connections that handlers leave to the store, whose own statements take milliseconds and can share one. */
const leftFree = 1

/** Creates the semaphore with all slots free. */
export function createConnectionSemaphore({
  pool,
  clock,
  limitMs,
}: ConnectionSemaphoreOptions): ConnectionSemaphore {
  let free = slotsOf(pool)
  const takesAll = free === 1 && sizeOf(pool) === 1
  const waiting = new Set<() => void>()
  const take = (doing: string): Promise<void> =>
    new Promise((resolve, reject) => {
      if (free > 0) {
        free -= 1
        resolve()
        return
      }
      const enter = (): void => {
        waiting.delete(enter)
        timer.cancel()
        resolve()
      }
      const timer = clock.schedule(limitMs, () => {
        waiting.delete(enter)
        reject(
          new StoreUnavailableError(
            `expected to ${doing}, found that other handlers kept the connections of the pool for ${String(limitMs)} ms`,
          ),
        )
      })
      waiting.add(enter)
    })
  const leave = (): void => {
    const [next] = waiting
    if (next === undefined) free += 1
    else next()
  }
  return {
    takesAll,
    async within(doing, work) {
      await take(doing)
      try {
        return await work()
      } finally {
        leave()
      }
    },
  }
}

/**
 * No limit if the pool does not report its size. `pg` also accepts a numeric string, as from an environment variable.
 */
function slotsOf(pool: PostgresPool): number {
  const size = sizeOf(pool)
  return size > 0 ? Math.max(1, size - leftFree) : Infinity
}

function sizeOf(pool: PostgresPool): number {
  const { options } = pool as { readonly options?: { readonly max?: unknown } }
  return Number(options?.max)
}
