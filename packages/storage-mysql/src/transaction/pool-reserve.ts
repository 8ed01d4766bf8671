/*
 * Keeps the handlers of all groups from taking the last connection of a pool that the application has handed over.
 *
 * Without that connection, requests would wait for the handlers. And if each handler also read something outside its
 * transaction, all of them would wait for the pool for ever. A pool of one connection has no reserve.
 *
 * The reserve must not cause a deadlock of its own. For example, the handlers of one group have all other connections, and
 * wait for the results of jobs whose handlers, in another group, are transactional too. So if all running handlers have had
 * their connections for longer than `connectTimeoutMs`, a group that has none gets the last connection after all. In a pool
 * of two connections, any group does. A burst of slow handlers thus leaves the reserve of a larger pool alone.
 */
import { processWide } from '@litebus/core/internal'
import type { ApplicationPool } from './library.ts'

/** The terms on which a handler asks for its turn. */
export interface Terms {
  /** The most connections that the pool opens. */
  readonly size: number
  readonly patienceMs: number
  /** The same for all handlers of a group. */
  readonly worker: string | undefined
  /** Called if the handler gets the last connection. */
  readonly onLast: () => void
}

interface Waiter extends Terms {
  readonly admit: (release: () => void) => void
}

/** The turns of the handlers on one pool. */
export class PoolReserve {
  /** The times at which the running handlers got their turns. */
  readonly #running = new Set<{ readonly since: number; readonly worker: string | undefined }>()
  readonly #waiters = new Set<Waiter>()
  #timer: NodeJS.Timeout | undefined

  /** Waits until a handler may ask the pool for a connection. Returns the function that ends its turn. */
  take(terms: Terms, signal: AbortSignal | undefined): Promise<() => void> {
    signal?.throwIfAborted()
    const { promise, resolve, reject } = Promise.withResolvers<() => void>()
    const waiter = { ...terms, admit: resolve }
    const giveUp = (): void => {
      if (this.#waiters.delete(waiter)) reject(signal?.reason)
      this.#serve()
    }
    signal?.addEventListener('abort', giveUp)
    this.#waiters.add(waiter)
    this.#serve()
    return promise.finally(() => signal?.removeEventListener('abort', giveUp))
  }

  #serve(): void {
    clearTimeout(this.#timer)
    for (const waiter of this.#waiters) {
      const { size, patienceMs, worker } = waiter
      if (this.#running.size >= size) return
      if (this.#running.size >= Math.max(1, size - 1)) {
        if (size > 2 && [...this.#running].some((turn) => turn.worker === worker)) continue
        const latest = Math.max(...[...this.#running].map(({ since }) => since))
        const leftMs = latest + patienceMs - performance.now()
        if (leftMs > 0) {
          this.#timer = setTimeout(this.#serve.bind(this), leftMs)
          return
        }
        waiter.onLast()
      }
      const turn = { since: performance.now(), worker }
      this.#waiters.delete(waiter)
      this.#running.add(turn)
      waiter.admit(() => {
        if (this.#running.delete(turn)) this.#serve()
      })
    }
  }
}

const reserves = processWide('mysqlPoolReserves', () => new WeakMap<object, PoolReserve>())

/** Several services can share a pool, and then share its reserve. */
export function reserveOf({ key }: ApplicationPool): PoolReserve {
  const reserve = reserves.get(key) ?? new PoolReserve()
  reserves.set(key, reserve)
  return reserve
}
