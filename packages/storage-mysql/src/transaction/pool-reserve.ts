/*
 * Keeps the handlers of all groups from taking the last connection of a pool that the application has handed over.
 *
 * Without that connection, requests would wait for the handlers. And if each handler also read something outside its
 * transaction, all of them would wait for the pool for ever. A pool of one connection has no reserve.
 *
 * A handler that has a turn never waits for another that has none, because the bus refuses a wait for a job within a
 * transaction. A transaction that is opened within another one needs no turn.
 */
import { processWide } from '@litebus/core/internal'
import type { ApplicationPool } from './library.ts'

interface Waiter {
  /** The most connections that the pool opens. */
  readonly size: number
  readonly admit: (release: () => void) => void
}

/** The turns of the handlers on one pool. */
export class PoolReserve {
  #running = 0
  readonly #waiters = new Set<Waiter>()

  /** Waits until a handler may ask the pool for a connection. Returns the function that ends its turn, to be called once. */
  take(size: number, signal: AbortSignal | undefined): Promise<() => void> {
    signal?.throwIfAborted()
    const { promise, resolve, reject } = Promise.withResolvers<() => void>()
    const waiter = { size, admit: resolve }
    const giveUp = (): void => {
      if (this.#waiters.delete(waiter)) reject(signal?.reason)
    }
    signal?.addEventListener('abort', giveUp)
    this.#waiters.add(waiter)
    this.#serve()
    return promise.finally(() => signal?.removeEventListener('abort', giveUp))
  }

  #serve(): void {
    for (const waiter of this.#waiters) {
      if (this.#running >= Math.max(1, waiter.size - 1)) return
      this.#waiters.delete(waiter)
      this.#running += 1
      waiter.admit(() => {
        this.#running -= 1
        this.#serve()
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
