import { AsyncLocalStorage } from 'node:async_hooks'
import { StoreUnavailableError } from '@litebus/core'
import { processWide } from '@litebus/core/adapter'
import type { PostgresPool } from '../sql/postgres-client.ts'
import { startTimeout, type WaitLimit } from './own-connection.ts'
import { PoolGate } from './pool-gate.ts'

/**
 * The right to occupy one connection of the pool for work whose duration the application controls, such as a
 * handler's transaction.
 */
export interface Permit {
  /**
   * Runs `work` under this permit. If `work` starts a further transaction before the permit is released, that
   * transaction needs a second connection while the first one stays occupied. So the budget treats it as nested (an
   * inner transaction), and lets it use the permits that are reserved for such transactions.
   */
  run<T>(work: () => T): T
  release(): void
  /**
   * Set if the permit borrows the one connection that is normally kept free for the store's own statements,
   * such as lease renewals. Aborts if the store needs that connection back.
   */
  readonly recalled?: AbortSignal
}

/**
 * A share is a party that competes for permits (the right to use a connection of the pool). It is one of:
 *
 * - A handler group.
 * - The store operations that wait for database locks.
 * - All inner transactions at the same nesting depth. An inner transaction is opened from inside another transaction,
 *   on a second connection.
 */
interface Share {
  readonly name: string
  readonly kind: 'group' | 'inner' | 'locks'
  /** For inner transactions, the number of transactions around them. Otherwise 0. */
  readonly depth: number
  held: number
  /** How many permits the share has taken in total. */
  turns: number
  readonly waiters: Waiters
}

/**
 * The group name under which requests compete for connections. In this file, a request is a call of
 * `bus.transaction` outside any handler. No handler group can have this name, so requests never queue behind
 * handlers.
 */
export const requestsGroup = '(application)'

/**
 * The number of pool connections that are kept free of the application's transactions, so that the store can run its
 * own statements. These take milliseconds, so one connection is enough.
 */
const leftFree = 1

/**
 * A permit is the right to use a connection of the pool. This fraction of all permits sets two separate limits:
 *
 * - At most this fraction is reserved for handler groups that currently have no transaction.
 * - At most this fraction is held by store operations that wait for a database lock.
 */
const part = 0.25

/** How long a transaction may borrow the store's last connection while other statements wait for the pool. */
const loanMs = 2000

/**
 * The deepest level of nested transactions that has its own reserved connection. A transaction is nested if it
 * runs on a second connection while an outer transaction waits for it. Transactions at deeper levels are
 * counted as if they were at this level.
 */
const maxDepth = 3

interface Holding {
  /** The `ConnectionBudget` that has granted the permit. Undefined once the permit is released. */
  budget: ConnectionBudget | undefined
  readonly depth: number
}

/** The permits that the calling code holds, in all pools. */
const surrounding = processWide('heldConnections', () => new AsyncLocalStorage<readonly Holding[]>())
const budgets = processWide('connectionBudgets', () => new WeakMap<PostgresPool, ConnectionBudget>())

/**
 * Divides the connections of a pool among all work whose duration depends on the application: its
 * transactions, and calls that wait for its locks. Such work needs a permit, and there is one permit less
 * than there are connections. The callers are divided into shares, such as one for each handler group. A
 * released permit goes to the waiting share that holds the fewest permits, and within that share to the
 * caller that has waited longest.
 *
 * Other versions of this package in the same process call the public members of this class and of
 * {@link PoolGate}, so those members must stay compatible.
 */
export class ConnectionBudget {
  /**
   * Whether the pool has a single connection, so that a transaction of the application leaves none to the
   * store.
   */
  readonly takesAll: boolean
  readonly #gate: PoolGate
  readonly #size: number
  readonly #shares = new Map<string, Share>()
  #held = 0
  /**
   * Set when a `bus.transaction` outside handlers has waited for 90% of its time limit because handlers held all
   * permits. A permit is the right to use one connection of the pool. Cleared as soon as a permit is free.
   */
  #starvesRequests = false

  /**
   * Reads the size of the pool, which `pg` also accepts as a numeric string. If the pool does not report a
   * size, it counts as infinitely large.
   */
  private constructor(pool: PostgresPool) {
    const size = Number((pool as { readonly options?: { readonly max?: unknown } }).options?.max)
    this.#gate = PoolGate.of(pool)
    this.#gate.demand = {
      isWaiting: () => [...this.#shares.values()].some(({ waiters }) => waiters.size > 0),
      admit: this.#admit.bind(this),
    }
    this.takesAll = size === 1
    this.#size = size > 0 ? size : Infinity
  }

  /** Returns the object that divides the connections of this pool. All storages on the pool use the same one. */
  static of(pool: PostgresPool): ConnectionBudget {
    const budget = budgets.get(pool) ?? new ConnectionBudget(pool)
    budgets.set(pool, budget)
    return budget
  }

  /**
   * Registers a group, so that a connection is kept in reserve for it whenever it has no transaction. This
   * reserve keeps slow groups from occupying all connections.
   */
  expectGroup(group: string): void {
    this.#share(group, 'group')
  }

  /** Stops reserving permits for the idle groups whose names start with `prefix`. */
  forgetGroups(prefix: string): void {
    for (const { name, held, waiters } of this.#shares.values())
      if (name.startsWith(prefix) && held + waiters.size === 0) this.#shares.delete(name)
    this.#admit()
  }

  /**
   * Acquires a permit, the right to occupy a connection, for a transaction of the application. Resolves with
   * undefined if none is free in time.
   *
   * A transaction may start an inner transaction on a second connection, and wait for it. If outer
   * transactions held all permits, they would deadlock. So once an inner transaction has occurred, a permit
   * stays reserved for its depth of nesting.
   */
  forTransaction(group: string, waitLimit: WaitLimit): Promise<Permit | undefined> {
    const outer = surrounding.getStore()?.findLast(({ budget }) => budget === this)
    const depth = outer === undefined ? 0 : Math.min(outer.depth + 1, maxDepth)
    const share =
      depth === 0 ? this.#share(group, 'group') : this.#share(`(inner ${String(depth)})`, 'inner', depth)
    return this.#acquire(share, waitLimit)
  }

  /**
   * Acquires a permit for a call that may wait for a lock of the application, or resolves with undefined if
   * none is free in time.
   */
  forLockWait(waitLimit: WaitLimit): Promise<Permit | undefined> {
    return this.#acquire(this.#share('(locks)', 'locks'), waitLimit)
  }

  get #permits(): number {
    return Math.max(1, Math.min(this.#size, this.#gate.limit) - leftFree)
  }

  #share(name: string, kind: Share['kind'], depth = 0): Share {
    return this.#shares.getOrInsertComputed(name, () => ({
      name,
      kind,
      depth,
      held: 0,
      turns: 0,
      waiters: new Set(),
    }))
  }

  async #acquire(share: Share, waitLimit: WaitLimit): Promise<Permit | undefined> {
    if (share.waiters.size === 0 && this.#mayTake(share)) this.#take(share)
    else if (!(await this.#wait(share, waitLimit))) return undefined
    const permit = this.#permit(share)
    const mayBorrow = share.kind === 'inner' || share.name === requestsGroup
    return mayBorrow && this.#held > this.#permits ? this.#borrowed(permit, waitLimit) : permit
  }

  /**
   * Waits for a permit. If a request (a `bus.transaction` outside handlers) has waited for 90% of its time
   * limit, it may borrow the connection that is kept free for the store. Borrowing is a last resort, because
   * the borrower's transaction is aborted if the store needs its connection back.
   */
  async #wait(share: Share, waitLimit: WaitLimit): Promise<boolean> {
    if (share.name !== requestsGroup || this.takesAll) return waitIn(share.waiters, waitLimit)
    const timer = waitLimit.clock.schedule(Math.max(0, 0.9 * waitLimit.limitMs), () => {
      this.#starvesRequests ||= share.held === 0
      this.#admit()
    })
    const isAdmitted = await waitIn(share.waiters, waitLimit, this.#whileSlowed(share))
    timer.cancel()
    return isAdmitted
  }

  /**
   * Returns a function that is called whenever a waiting `bus.transaction` reaches its time limit. If the
   * function returns true, the time limit starts again. It returns true if all of these conditions hold:
   *
   * - The server is at its connection limit, so that the pool has fewer connections than its size.
   * - The queue is moving: since the time limit last started, another `bus.transaction` has got a permit.
   * - The total wait stays within the time limit multiplied by the size of the pool.
   *
   * For example, if a pool of 10 gets only one connection, its queue moves 10 times more slowly, and a caller
   * waits up to 10 times as long.
   */
  #whileSlowed(share: Share): () => boolean {
    let { turns } = share
    let periods = 1
    return () => {
      const hasMoved = share.turns > turns
      turns = share.turns
      return hasMoved && this.#gate.limit < this.#size && periods++ < this.#size
    }
  }

  #mayTake(share: Share): boolean {
    if (share.kind === 'locks' && share.held >= this.#maxLockWaits) return false
    if (share.kind === 'inner' && this.#isTakenByOuter(share.depth)) return true
    if (share.name === requestsGroup && share.held === 0 && this.#lendsToRequests) return true
    return this.#held + this.#keptFrom(share) < this.#permits
  }

  /**
   * How many permits a share has to leave free for others. A share is one party that competes for permits, such as
   * a handler group. Permits are reserved for groups that hold none, for requests (calls of `bus.transaction`
   * outside handlers), and for inner transactions, which an outer transaction waits for.
   */
  #keptFrom({ name, kind, depth, held }: Share): number {
    let idleGroups = 0
    let idleDepths = 0
    for (const other of this.#shares.values()) {
      if (other.held > 0) continue
      if (other.kind === 'group') idleGroups += 1
      else if (other.depth > depth) idleDepths += 1
    }
    // A transaction that is opened inside another (an inner transaction) needs its own connection, and so its own
    // permit. One permit is reserved for each nesting level, but never so many that none is left for the outer
    // transactions.
    const forInner = Math.min(idleDepths, Math.max(0, this.#permits - 1 - depth))
    // While no request (a `bus.transaction` outside handlers) holds a permit, one permit is reserved for
    // requests. It is reserved only if at least two permits then remain for the handler groups.
    const isReserved = this.#shares.get(requestsGroup)?.held === 0 && this.#permits - forInner > 2
    const forRequests = Number(isReserved && name !== requestsGroup && kind !== 'inner')
    // If this share (a handler group or another party that competes for permits) holds no permit yet, it may take a
    // reserved one:
    // - Any permit reserved for idle groups, so that it does not wait for the long handlers of other groups.
    // - One of the permits reserved for inner transactions. That is safe, because an inner transaction that finds no
    //   permit can borrow the connection that the store keeps for its own statements. Calls that wait for database
    //   locks (the share `locks`) never get a permit from this reserve.
    if (held === 0) return kind === 'locks' ? forInner + forRequests : Math.max(0, forInner - 1) + forRequests
    const kept = Math.min(idleGroups, Math.max(1 + forRequests, Math.ceil(this.#permits * part))) + forInner
    // Calls of `bus.transaction` leave one permit free. Without this rule, a burst of them could take every permit,
    // and leave none for an inner transaction, which needs a second connection. Pools with fewer than four permits
    // (`permits * part < 1`) are exempt.
    return name === requestsGroup && this.#permits * part >= 1 ? Math.max(1, kept) : kept
  }

  get #maxLockWaits(): number {
    if (this.takesAll) return 0
    return this.#permits === Infinity ? 2 : Math.max(1, Math.floor(this.#permits * part))
  }

  /**
   * Whether an inner transaction at the nesting level `depth` finds all permits taken by outer transactions, that is, by
   * transactions at lower levels. That can happen if many groups are busy. It can also happen the first time that the
   * application nests transactions to this level, because a permit is reserved for a level only after it has been used.
   */
  #isTakenByOuter(depth: number): boolean {
    if (this.takesAll || this.#held !== this.#permits) return false
    return ![...this.#shares.values()].some((other) => other.depth >= depth && other.held > 0)
  }

  /**
   * True if a `bus.transaction` outside handlers may borrow the spare connection. Each transaction needs a permit, and
   * there is one permit fewer than connections, which leaves a spare for the store's own statements. Borrowing is
   * allowed if all permits are taken and one of two conditions holds:
   *
   * - A `bus.transaction` has almost timed out while waiting.
   * - An inner transaction (one opened inside another, on a second connection) holds a permit. One permit is normally
   *   reserved for `bus.transaction`, and the inner transaction may have taken it.
   */
  get #lendsToRequests(): boolean {
    return (
      this.#held === this.#permits &&
      (this.#starvesRequests || [...this.#shares.values()].some(({ depth, held }) => depth > 0 && held > 0))
    )
  }

  /**
   * Lets one transaction use the connection that is normally kept free for the store's own statements. If
   * other callers are waiting for the pool after `loanMs`, the transaction is aborted to get that connection
   * back.
   */
  #borrowed(permit: Permit, { clock }: WaitLimit): Permit {
    const recall = new AbortController()
    const check = (): void => {
      if (this.#held <= this.#permits) return
      const fault = `The pool was full, so this transaction borrowed the connection for lease renewals, which it may keep for only ${String(loanMs)} ms: raise max of the pool`
      if (this.#gate.isUncontended) timer = clock.schedule(loanMs, check)
      else recall.abort(new StoreUnavailableError(fault))
    }
    let timer = clock.schedule(loanMs, check)
    return {
      ...permit,
      recalled: recall.signal,
      release() {
        timer.cancel()
        permit.release()
      },
    }
  }

  #take(share: Share): void {
    this.#held += 1
    share.held += 1
    share.turns += 1
  }

  #permit(share: Share): Permit {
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
        // Moves the share to the end of the map, so that it comes last among the shares that hold equally
        // many permits.
        this.#shares.delete(share.name)
        this.#shares.set(share.name, share)
        this.#admit()
        if (this.#held < this.#permits) this.#starvesRequests = false
      },
    }
  }

  #admit(): void {
    for (;;) {
      let next: Share | undefined
      for (const share of this.#shares.values())
        if (share.waiters.size > 0 && share.held < (next?.held ?? Infinity) && this.#mayTake(share))
          next = share
      if (next === undefined) return
      this.#take(next)
      admitFirst(next.waiters)
    }
  }
}

/** Callers that wait for their turn, oldest first. */
export type Waiters = Set<() => void>

/**
 * Queues the caller in `waiters`. Resolves with true when the caller is admitted, or with false at the time
 * limit. If `staysOn` returns true at the limit, the wait continues for the same time again.
 */
export function waitIn(waiters: Waiters, waitLimit: WaitLimit, staysOn?: () => boolean): Promise<boolean> {
  if (waitLimit.limitMs <= 0) return Promise.resolve(false)
  return new Promise((resolve) => {
    const leave = (isAdmitted = true): void => {
      waiters.delete(leave)
      cancel()
      resolve(isAdmitted)
    }
    const onTimeout = (): void => {
      if (staysOn?.() === true) cancel = startTimeout(waitLimit, onTimeout)
      else leave(false)
    }
    let cancel = startTimeout(waitLimit, onTimeout)
    waiters.add(leave)
  })
}

/** Admits the oldest waiter. */
export function admitFirst(waiters: Waiters): void {
  waiters.values().next().value?.()
}
