/*
 * Keeps the handlers of all groups from taking the last connection of a pool that the application has handed over.
 *
 * Without that connection, requests would wait for the handlers. And if each handler also read something outside its
 * transaction, all of them would wait for the pool for ever. A pool of one connection has no reserve.
 *
 * The reserve must not cause a deadlock of its own. For example, the pool has two connections, and a transactional handler
 * waits for the result of a job whose handler is transactional too. So if all running handlers have had their connections
 * for longer than `connectTimeoutMs`, the next one gets the last connection after all.
 */
import type { ApplicationPool } from './library.ts'

/** The terms on which a handler asks for its turn. */
export interface Terms {
  /** The most connections that the pool opens. */
  readonly size: number
  readonly patienceMs: number
  /** Called if the handler gets the last connection. */
  readonly onLast: () => void
}

interface Waiter extends Terms {
  readonly admit: (release: () => void) => void
}

/** The turns of the handlers on one pool. */
export class PoolReserve {
  /** The times at which the running handlers got their turns. */
  readonly #running = new Set<{ readonly since: number }>()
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
      const { size, patienceMs } = waiter
      if (this.#running.size >= size) return
      if (this.#running.size >= Math.max(1, size - 1)) {
        const latest = Math.max(...[...this.#running].map(({ since }) => since))
        const leftMs = latest + patienceMs - performance.now()
        if (leftMs > 0) {
          this.#timer = setTimeout(this.#serve.bind(this), leftMs)
          return
        }
        waiter.onLast()
      }
      const turn = { since: performance.now() }
      this.#waiters.delete(waiter)
      this.#running.add(turn)
      waiter.admit(() => {
        if (this.#running.delete(turn)) this.#serve()
      })
    }
  }
}

const reserves = new WeakMap<object, PoolReserve>()

/** Several services can share a pool, and then share its reserve. */
export function reserveOf({ key }: ApplicationPool): PoolReserve {
  const reserve = reserves.get(key) ?? new PoolReserve()
  reserves.set(key, reserve)
  return reserve
}
