/*
 * Shares a pool that the application has handed over among the handlers and steps of all groups.
 *
 * - They leave one connection to the application. Otherwise requests would wait for the handlers. And if each handler
 *   also read something outside its transaction, all of them would wait for the pool for ever.
 * - A group that has a connection leaves one more, as long as another group with transactions has none.
 * - A free connection goes to the group that holds the fewest, and there to the handler that has waited longest.
 *
 * One handler may always run. Handlers get the last connection of a larger pool in only two cases:
 *
 * - The reserve may be the cause of a deadlock. For example, the handlers of two groups have all other connections, and
 *   wait for a job whose handler, in a third group, is transactional too. So if all running handlers have had their
 *   connections for longer than `connectTimeoutMs`, a group that has none gets the last one. In a pool of two, any group does.
 * - A pool of two serves two groups that each run one transaction at a time. Each of them then has its own connection.
 */
import { processWide } from '@litebus/core/adapter'
import type { ApplicationPool } from './library.ts'

/** The terms on which a handler asks for its turn. */
export interface Terms {
  /** The most connections that the pool opens. */
  readonly size: number
  readonly patienceMs: number
  /** The same for all handlers of a group. */
  readonly worker: string | undefined
  /** Called if the handler gets the last connection because the others have held theirs for too long. */
  readonly onLast: () => void
}

/** A number for the groups with transactional handlers, and one for the other groups with steps. */
interface Counts {
  readonly handlers: number
  readonly steps: number
}

/** The workers of one bus, until `signal` aborts. See `BusStorage.checkTransactions`. */
export interface Workers extends Counts {
  /** If absent, groups count only while they hold or await a connection. */
  readonly groups?: Counts
  readonly signal: AbortSignal
}

interface Waiter extends Terms {
  readonly admit: (release: () => void) => void
}

/** The turns of the handlers on one pool. */
export class PoolReserve {
  /** The number of turns of each group that has any. */
  readonly #held = new Map<string | undefined, number>()
  /** The running turns, each with the time at which it began. */
  readonly #running = new Set<{ readonly since: number }>()
  readonly #waiters = new Set<Waiter>()
  readonly #workers = new Set<Workers>()
  #hasSteps = false
  /** The time from which the pool counts as exhausted, while handlers have all of its connections. */
  #exhaustedAt = Infinity
  #timer: NodeJS.Timeout | undefined

  /** The most transactions that the workers of all buses on this pool were configured to run at once. */
  get demand(): number {
    return this.#sum((workers) => workers)
  }

  /** Whether handlers have held all connections for longer than `patienceMs`. */
  get isExhausted(): boolean {
    return performance.now() >= this.#exhaustedAt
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

  #sum(countsOf: (workers: Workers) => Counts | undefined): number {
    let sum = 0
    for (const workers of this.#workers) {
      const { handlers = 0, steps = 0 } = countsOf(workers) ?? {}
      sum += handlers + (this.#hasSteps ? steps : 0)
    }
    return sum
  }

  #heldBy({ worker }: Terms): number {
    return this.#held.get(worker) ?? 0
  }

  #serve(): void {
    clearTimeout(this.#timer)
    // If the first waiter may not start, no other may, since their groups hold at least as many connections.
    for (let waiter = this.#first(); waiter !== undefined; waiter = this.#first()) {
      if (this.#running.size >= this.#limitFor(waiter)) {
        const leftMs = this.#waitForLast(waiter)
        if (leftMs > 0) {
          if (leftMs < Infinity) this.#timer = setTimeout(this.#serve.bind(this), leftMs)
          return
        }
        waiter.onLast()
      }
      this.#admit(waiter)
    }
  }

  #first(): Waiter | undefined {
    let first: Waiter | undefined
    for (const waiter of this.#waiters)
      if (first === undefined || this.#heldBy(waiter) < this.#heldBy(first)) first = waiter
    return first
  }

  /** How many turns may run once this waiter has started. */
  #limitFor(waiter: Waiter): number {
    const { size } = waiter
    if (this.#heldBy(waiter) === 0) return size === 2 && this.demand <= 2 ? 2 : Math.max(1, size - 1)
    return size - (this.#held.size < this.#sum(({ groups }) => groups) ? 2 : 1)
  }

  /** The time until a waiter gets the last connection, unless a turn ends before. `Infinity` if it never does. */
  #waitForLast(waiter: Waiter): number {
    const { size, patienceMs } = waiter
    if (this.#running.size >= size || (size > 2 && this.#heldBy(waiter) > 0)) return Infinity
    return Math.max(...[...this.#running].map(({ since }) => since)) + patienceMs - performance.now()
  }

  #admit(waiter: Waiter): void {
    const { size, patienceMs, worker } = waiter
    const turn = { since: performance.now() }
    this.#waiters.delete(waiter)
    this.#held.set(worker, this.#heldBy(waiter) + 1)
    if (this.#running.add(turn).size >= size) this.#exhaustedAt = turn.since + patienceMs
    waiter.admit(() => {
      if (!this.#running.delete(turn)) return
      this.#exhaustedAt = Infinity
      if (this.#heldBy(waiter) === 1) this.#held.delete(worker)
      else this.#held.set(worker, this.#heldBy(waiter) - 1)
      this.#serve()
    })
  }
}

const reserves = processWide('mysqlPoolTurns', () => new WeakMap<object, PoolReserve>())

/** Several services can share a pool, and then share its reserve. */
export function reserveOf({ key }: ApplicationPool): PoolReserve {
  const reserve = reserves.get(key) ?? new PoolReserve()
  reserves.set(key, reserve)
  return reserve
}
