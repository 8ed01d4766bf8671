import { AsyncLocalStorage } from 'node:async_hooks'
import { StoreUnavailableError } from '@litebus/core'
import type { PostgresPool } from './postgres-client.ts'
import { admitFirst, waitIn, type Patience, type Waiters } from './waiters.ts'

/** The right to keep one connection for as long as the application decides. */
export interface Slot {
  /** Runs work. The transactions that it starts while the slot is held are inner ones. */
  run<T>(work: () => T): T
  release(): void
  /** Set if the slot is the store's own connection. Aborts if the store is left without one for too long. */
  readonly recalled?: AbortSignal
}

/** Those who compete for slots: a handler group, the inner transactions of one depth, or the calls that wait for locks. */
interface Share {
  readonly name: string
  readonly kind: 'group' | 'inner' | 'locks'
  /** The number of transactions around its members. */
  readonly depth: number
  held: number
  readonly waiters: Waiters
}

/** The share of `bus.transaction`. No handler group can have this name, so requests do not wait behind handlers. */
export const requestsGroup = '(application)'

/** Connections that are left to the store, whose own statements take milliseconds and can share one. */
const leftFree = 1

/** The part of the slots that is kept for idle groups at most, and the part that may wait for locks. */
const part = 0.25

/** How long an inner transaction may keep the store's own connection from statements that wait for it. */
const loanMs = 2000

/** Deeper transactions compete with those of this depth. */
const maxDepth = 3

interface Holding {
  /** Undefined after the release. */
  budget: ConnectionBudget | undefined
  readonly depth: number
}

/** The slots of the calling code, in all pools. */
const surrounding = new AsyncLocalStorage<readonly Holding[]>()
const budgets = new WeakMap<PostgresPool, ConnectionBudget>()

/**
 * Divides the connections of a pool among all work that the application can prolong: its transactions, and calls that wait
 * for its locks. A freed slot goes to the share that holds the fewest, and there to the longest waiter.
 */
export class ConnectionBudget {
  /** Whether such work leaves no connection to the store. */
  readonly takesAll: boolean
  readonly #pool: { readonly waitingCount?: unknown }
  readonly #slots: number
  readonly #shares = new Map<string, Share>()
  #held = 0

  /** There is no limit if the pool does not report its size. `pg` also accepts a numeric string. */
  private constructor(pool: PostgresPool) {
    const size = Number((pool as { readonly options?: { readonly max?: unknown } }).options?.max)
    this.#pool = pool as object
    this.takesAll = size === 1
    this.#slots = size > 0 ? Math.max(1, size - leftFree) : Infinity
  }

  /** The one budget of all storages on a pool. */
  static of(pool: PostgresPool): ConnectionBudget {
    const budget = budgets.get(pool) ?? new ConnectionBudget(pool)
    budgets.set(pool, budget)
    return budget
  }

  /** Keeps a slot for a group while it holds none, so that slow groups cannot take all of them. */
  expectGroup(group: string): void {
    this.#share(group, 'group')
  }

  /** Stops keeping slots for the idle groups whose names start with a prefix. */
  forgetGroups(prefix: string): void {
    for (const { name, held, waiters } of this.#shares.values())
      if (name.startsWith(prefix) && held + waiters.size === 0) this.#shares.delete(name)
    this.#admit()
  }

  /**
   * A slot for a transaction of the application; undefined if none is free in time. From the first inner transaction on, a
   * slot is kept for each depth, since outer ones wait for inner ones.
   */
  forTransaction(group: string, patience: Patience): Promise<Slot | undefined> {
    const outer = surrounding.getStore()?.findLast(({ budget }) => budget === this)
    const depth = outer === undefined ? 0 : Math.min(outer.depth + 1, maxDepth)
    const share =
      depth === 0 ? this.#share(group, 'group') : this.#share(`(inner ${String(depth)})`, 'inner', depth)
    return this.#acquire(share, patience)
  }

  /** A slot for a call that may wait for a lock of the application; undefined if none is free in time. */
  forLockWait(patience: Patience): Promise<Slot | undefined> {
    return this.#acquire(this.#share('(locks)', 'locks'), patience)
  }

  #share(name: string, kind: Share['kind'], depth = 0): Share {
    const share = this.#shares.get(name) ?? { name, kind, depth, held: 0, waiters: new Set() }
    this.#shares.set(name, share)
    return share
  }

  async #acquire(share: Share, patience: Patience): Promise<Slot | undefined> {
    if (share.waiters.size === 0 && this.#mayTake(share)) this.#take(share)
    else if (!(await waitIn(share.waiters, patience))) return undefined
    const slot = this.#slot(share)
    return share.kind === 'inner' && this.#held > this.#slots ? this.#borrowed(slot, patience) : slot
  }

  #mayTake(share: Share): boolean {
    if (share.kind === 'locks' && share.held >= this.#maxLockWaits) return false
    if (share.kind === 'inner' && this.#isTakenByOuter(share.depth)) return true
    return this.#held + this.#keptFrom(share) < this.#slots
  }

  /** How many slots a share has to leave to idle groups and to inner transactions. */
  #keptFrom({ name, kind, depth, held }: Share): number {
    let idleGroups = 0
    let idleDepths = 0
    for (const other of this.#shares.values()) {
      if (other.held > 0) continue
      if (other.kind === 'group') idleGroups += 1
      else if (other.depth > depth) idleDepths += 1
    }
    // A pool that is too small for every depth still serves the outer ones.
    const forInner = Math.min(idleDepths, Math.max(0, this.#slots - 1 - depth))
    // A group must not wait for the long handlers of others, and one inner transaction can still borrow a connection.
    if (held === 0) return kind === 'locks' ? forInner : Math.max(0, forInner - 1)
    const kept = Math.min(idleGroups, Math.ceil(this.#slots * part)) + forInner
    // A burst of requests would take every slot before the first of them has nested a transaction.
    return name === requestsGroup && this.#slots * part >= 1 ? Math.max(1, kept) : kept
  }

  get #maxLockWaits(): number {
    if (this.takesAll) return 0
    return this.#slots === Infinity ? 2 : Math.max(1, Math.floor(this.#slots * part))
  }

  /** Whether outer transactions hold every slot. They can before the first inner one, or if many groups are busy. */
  #isTakenByOuter(depth: number): boolean {
    if (this.takesAll || this.#held !== this.#slots) return false
    return ![...this.#shares.values()].some((other) => other.depth >= depth && other.held > 0)
  }

  /** To end that deadlock, one inner transaction borrows the store's connection. */
  #borrowed(slot: Slot, { clock }: Patience): Slot {
    const recall = new AbortController()
    const check = (): void => {
      if (this.#held <= this.#slots) return
      const fault = `expected a connection for an inner transaction, found only that for lease renewals, which it may keep for ${String(loanMs)} ms: raise max of the pool`
      if (this.#pool.waitingCount === 0) timer = clock.schedule(loanMs, check)
      else recall.abort(new StoreUnavailableError(fault))
    }
    let timer = clock.schedule(loanMs, check)
    return {
      ...slot,
      recalled: recall.signal,
      release() {
        timer.cancel()
        slot.release()
      },
    }
  }

  #take(share: Share): void {
    this.#held += 1
    share.held += 1
  }

  #slot(share: Share): Slot {
    const own: Holding = { budget: this, depth: share.depth }
    return {
      run(work) {
        const outer = surrounding.getStore()?.filter(({ budget }) => budget !== undefined) ?? []
        return surrounding.run([...outer, own], work)
      },
      release: () => {
        own.budget = undefined
        this.#held -= 1
        share.held -= 1
        // Among shares with equally many slots, this one now comes last.
        this.#shares.delete(share.name)
        this.#shares.set(share.name, share)
        this.#admit()
      },
    }
  }

  #admit(): void {
    for (;;) {
      const [next] = [...this.#shares.values()]
        .filter((share) => share.waiters.size > 0 && this.#mayTake(share))
        .sort((a, b) => a.held - b.held)
      if (next === undefined) return
      this.#take(next)
      admitFirst(next.waiters)
    }
  }
}
