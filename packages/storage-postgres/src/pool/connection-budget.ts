import { AsyncLocalStorage } from 'node:async_hooks'
import { StoreUnavailableError } from '@litebus/core'
import { processWide } from '@litebus/core/internal'
import type { PostgresPool } from '../sql/postgres-client.ts'
import { startTimeout, type WaitLimit } from './own-connection.ts'
import { PoolGate } from './pool-gate.ts'

/** The right to keep one connection for as long as the application decides. */
interface Slot {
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
  /** How many slots it has ever taken. */
  turns: number
  readonly waiters: Waiters
}

/** The share of `bus.transaction` outside handlers. No handler group can have this name, so requests do not wait behind handlers. */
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
const surrounding = processWide('heldConnections', () => new AsyncLocalStorage<readonly Holding[]>())
const budgets = processWide('connectionBudgets', () => new WeakMap<PostgresPool, ConnectionBudget>())

/**
 * Divides the connections of a pool among all work that the application can prolong: its transactions, and calls that wait
 * for its locks. A freed slot goes to the share that holds the fewest, and there to the longest waiter. Other versions
 * of this package call its public members, and those of {@link PoolGate}.
 */
export class ConnectionBudget {
  /** Whether such work leaves no connection to the store. */
  readonly takesAll: boolean
  readonly #gate: PoolGate
  readonly #size: number
  readonly #shares = new Map<string, Share>()
  #held = 0
  /** Whether handlers have kept all slots from a request until it was about to fail, and no slot has been spare since. */
  #starvesRequests = false

  /** There is no limit if the pool does not report its size. `pg` also accepts a numeric string. */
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
  forTransaction(group: string, waitLimit: WaitLimit): Promise<Slot | undefined> {
    const outer = surrounding.getStore()?.findLast(({ budget }) => budget === this)
    const depth = outer === undefined ? 0 : Math.min(outer.depth + 1, maxDepth)
    const share =
      depth === 0 ? this.#share(group, 'group') : this.#share(`(inner ${String(depth)})`, 'inner', depth)
    return this.#acquire(share, waitLimit)
  }

  /** A slot for a call that may wait for a lock of the application; undefined if none is free in time. */
  forLockWait(waitLimit: WaitLimit): Promise<Slot | undefined> {
    return this.#acquire(this.#share('(locks)', 'locks'), waitLimit)
  }

  get #slots(): number {
    return Math.max(1, Math.min(this.#size, this.#gate.limit) - leftFree)
  }

  #share(name: string, kind: Share['kind'], depth = 0): Share {
    const share = this.#shares.get(name) ?? { name, kind, depth, held: 0, turns: 0, waiters: new Set() }
    this.#shares.set(name, share)
    return share
  }

  async #acquire(share: Share, waitLimit: WaitLimit): Promise<Slot | undefined> {
    if (share.waiters.size === 0 && this.#mayTake(share)) this.#take(share)
    else if (!(await this.#wait(share, waitLimit))) return undefined
    const slot = this.#slot(share)
    const mayBorrow = share.kind === 'inner' || share.name === requestsGroup
    return mayBorrow && this.#held > this.#slots ? this.#borrowed(slot, waitLimit) : slot
  }

  /** A loan can be recalled, so requests get none as long as waiting serves them. */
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

  /** A full server can slow a line by as much as the size of the pool. Requests wait that much longer, while theirs moves. */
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
    // However many groups are busy, they leave one to requests, unless only one group could then run.
    const isReserved = this.#shares.get(requestsGroup)?.held === 0 && this.#slots - forInner > 2
    const forRequests = Number(isReserved && name !== requestsGroup && kind !== 'inner')
    // A group must not wait for the long handlers of others, and one inner transaction can still borrow a connection.
    if (held === 0) return kind === 'locks' ? forInner + forRequests : Math.max(0, forInner - 1) + forRequests
    const kept = Math.min(idleGroups, Math.max(1 + forRequests, Math.ceil(this.#slots * part))) + forInner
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

  /** Whether slow handlers, or an inner transaction for which no slot was kept, have left none to requests. */
  get #lendsToRequests(): boolean {
    return (
      this.#held === this.#slots &&
      (this.#starvesRequests || [...this.#shares.values()].some(({ depth, held }) => depth > 0 && held > 0))
    )
  }

  /** Lends the store's own connection to one transaction, and recalls it after `loanMs` if others wait for the pool. */
  #borrowed(slot: Slot, { clock }: WaitLimit): Slot {
    const recall = new AbortController()
    const check = (): void => {
      if (this.#held <= this.#slots) return
      const fault = `expected a connection for a transaction, found only that for lease renewals, which it may keep for ${String(loanMs)} ms: raise max of the pool`
      if (this.#gate.isUncontended) timer = clock.schedule(loanMs, check)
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
    share.turns += 1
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
        if (this.#held < this.#slots) this.#starvesRequests = false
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

/** Callers that wait for their turn, oldest first. */
export type Waiters = Set<() => void>

/** Resolves with true when it is admitted, or with false at the limit, unless `staysOn` then grants that time again. */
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
