/*
 * Keeps the handlers of all groups from taking the last connection of a pool that the application has handed over.
 *
 * Without that connection, requests would wait for the handlers. And if each handler also read something outside its
 * transaction, all of them would wait for the pool for ever. A pool of one connection has no reserve.
 *
 * The reserve applies only if the workers can run more transactions than the pool has connections. An application that has
 * sized its pool for its concurrency gets all of it, and so does a bus that does not announce its workers.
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

/** How many transactions the workers of one bus can run at once, until `signal` aborts. See `BusStorage.checkTransactions`. */
export interface Workers {
  readonly handlers: number
  readonly steps: number
  readonly signal: AbortSignal
}

interface Waiter extends Terms {
  readonly admit: (release: () => void) => void
}

/** The turns of the handlers on one pool. */
export class PoolReserve {
  /** The times at which the running handlers got their turns. */
  readonly #running = new Set<{ readonly since: number; readonly worker: string | undefined }>()
  readonly #waiters = new Set<Waiter>()
  readonly #workers = new Set<Workers>()
  #hasSteps = false
  #timer: NodeJS.Timeout | undefined

  /** The most transactions that the workers of all buses on this pool can run at once. */
  get demand(): number {
    let sum = 0
    for (const { handlers, steps } of this.#workers) sum += handlers + (this.#hasSteps ? steps : 0)
    return sum
  }

  /** Counts the workers of a bus until they stop. A repeated call with the same object has no effect. */
  addWorkers(workers: Workers): void {
    if (workers.signal.aborted || this.#workers.has(workers)) return
    this.#workers.add(workers)
    workers.signal.addEventListener('abort', () => {
      this.#workers.delete(workers)
      this.#serve()
    })
  }

  /** No bus knows whether a workflow has transactional steps, so workflows count only from the first such step on. */
  noteStep(): void {
    this.#hasSteps = true
  }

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
      if (this.demand > size && this.#running.size >= Math.max(1, size - 1)) {
        if (this.#running.size >= size) return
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
