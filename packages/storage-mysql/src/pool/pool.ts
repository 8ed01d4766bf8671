import { StoreUnavailableError, systemClock } from '@litebus/core'
import { withTimeoutOr } from '@litebus/core/adapter'
import { asStoreNotReached } from '@litebus/core/internal'
import { isClosed, type DriverConnection } from './driver.ts'

/** What a pool holds. */
export interface Pooled {
  readonly driver: DriverConnection
}

/** Options of a {@link Pool}. */
export interface PoolOptions<T> {
  /** The most connections that are open or being opened. */
  readonly size: number
  /** How long a connection may stay unused. */
  readonly idleMs: number
  /** How long a caller waits for a connection. */
  readonly waitMs: number
  /** What to do if callers wait in vain, for the error. */
  readonly remedy: string
  readonly open: () => Promise<T>
  /** A connection that is not current is closed as soon as it is idle. */
  readonly isCurrent: (connection: T) => boolean
  /** Called when logins have failed. Returns true if it has made room on the server, so that another one can succeed. */
  readonly makeRoom: (error: unknown) => boolean
}

/** Who has or wants a connection. */
interface User<T> {
  readonly holder: string | undefined
  /** The connection whose user waits for this user. */
  readonly outer: T | undefined
}

/** The most connections beyond its size with which a pool resolves a deadlock between nested users. */
const maxExtra = 3

interface Waiter<T> extends User<T> {
  readonly reserve: number
  readonly resolve: (connection: T) => void
  readonly reject: (error: unknown) => void
}

/**
 * A pool of connections. The pool of `mysql2` cannot ask a function for the password, keeps no connections free for
 * urgent work, and fails a caller whose login is refused although an open connection is about to become free.
 */
export class Pool<T extends Pooled> {
  readonly #options: PoolOptions<T>
  /** The most recently used connection is last. */
  readonly #idle: { readonly connection: T; readonly since: number }[] = []
  /** The connections in use, with their users. */
  readonly #busy = new Map<T, User<T>>()
  readonly #waiters = new Set<Waiter<T>>()
  #opening = 0
  /** Replaces `size` for a while, after the server has refused a connection. */
  #limit = { size: 0, until: 0 }
  #failure: unknown
  #hasClosedIdle = false
  #timer: NodeJS.Timeout | undefined
  #closing: PromiseWithResolvers<undefined> | undefined

  constructor(options: PoolOptions<T>) {
    this.#options = options
  }

  /** The number of open connections. */
  get count(): number {
    return this.#busy.size + this.#idle.length
  }

  get #size(): number {
    return performance.now() < this.#limit.until ? this.#limit.size : this.#options.size
  }

  /** Makes do with fewer connections for a while, but with at least one. Surplus ones are closed when they are idle. */
  shrink(size: number, forMs: number): void {
    this.#limit = { size: Math.max(1, Math.min(size, this.#size)), until: performance.now() + forMs }
    this.#retireIdle()
  }

  /**
   * Takes a connection, and leaves at least `reserve` others to callers with a smaller reserve. Even so, a caller always
   * gets a connection of a pool that is entirely unused. A `holder` that has a connection already leaves one more.
   *
   * `outer` is a connection that stays in use until this one is given back. If every connection waits for another in that
   * way, none can become free, so the most deeply nested caller gets a connection beyond the size of the pool.
   *
   * @throws StoreUnavailableError
   */
  acquire(reserve = 0, holder?: string, outer?: T): Promise<T> {
    const { waitMs, remedy } = this.#options
    const { promise, resolve, reject } = Promise.withResolvers<T>()
    const waiter = { reserve, holder, outer, resolve, reject }
    this.#waiters.add(waiter)
    this.#serve()
    if (!this.#waiters.has(waiter)) return promise
    const timer = setTimeout(() => {
      const found = this.#busy.size === 0 ? 'the server does not answer' : `they are all in use: ${remedy}`
      const text = `Could not get a connection to MySQL within ${String(waitMs)} ms: ${found}`
      this.#refuse(waiter, this.#failure ?? new StoreUnavailableError(text, { reason: 'unreachable' }))
    }, waitMs)
    return promise.finally(() => {
      clearTimeout(timer)
    })
  }

  /** Gives a connection back. It must not be in a transaction. */
  release(connection: T): void {
    if (!this.#busy.delete(connection)) return
    // An idle connection does not keep the process alive.
    connection.driver.stream.unref()
    this.#idle.push({ connection, since: performance.now() })
    this.#serve()
  }

  /** Closes a connection instead of giving it back. The server rolls its transaction back. */
  discard(connection: T): void {
    connection.driver.stream.destroy()
    if (this.#busy.delete(connection)) this.#serve()
  }

  /** Closes the connections that are not in use. Further calls do nothing, since they show that the pool is still needed. */
  closeIdle(): void {
    if (!this.#hasClosedIdle) this.#retireIdle(0)
    this.#hasClosedIdle = true
  }

  /** Refuses further callers. Connections that are still in use after `graceMs` are closed under their users. */
  async close(graceMs: number): Promise<void> {
    this.#closing ??= Promise.withResolvers()
    this.#serve()
    await withTimeoutOr(this.#closing.promise, { clock: systemClock, limitMs: graceMs }, undefined)
    for (const connection of this.#busy.keys()) this.discard(connection)
  }

  #serve(): void {
    this.#retireIdle()
    if (this.#closing !== undefined) {
      const closed = 'The storage is closed: stop what uses the storage first'
      for (const waiter of this.#waiters) this.#refuse(waiter, new StoreUnavailableError(closed))
      if (this.#busy.size === 0) this.#closing.resolve(undefined)
      return
    }
    // The number of waiters that may have a connection, but for which none is idle.
    let wanted = 0
    const size = this.#size
    const holders = new Set([...this.#busy.values()].map(({ holder }) => holder))
    const admit = (waiter: Waiter<T>): void => {
      holders.add(waiter.holder)
      const { connection } = this.#idle.pop() ?? {}
      if (connection === undefined) wanted += 1
      else {
        this.#waiters.delete(waiter)
        this.#busy.set(connection, waiter)
        connection.driver.stream.ref()
        waiter.resolve(connection)
      }
    }
    for (const waiter of this.#waiters) {
      if (this.#busy.size + wanted >= size) break
      const { reserve, holder } = waiter
      const isFurther = holder !== undefined && holders.has(holder)
      if (this.#busy.size + wanted < Math.max(1, size - reserve - Number(isFurther))) admit(waiter)
    }
    const stuck = this.#findStuck()
    if (stuck !== undefined) admit(stuck)
    while (this.#opening < wanted) void this.#open()
  }

  /** If the user of each connection waits for a further one, returns the most deeply nested waiter. */
  #findStuck(): Waiter<T> | undefined {
    const { size } = this.#options
    const isShrunk = performance.now() < this.#limit.until
    if (isShrunk || this.#busy.size < size || this.#busy.size >= size + maxExtra) return undefined
    const nested = [...this.#waiters].filter(({ outer }) => outer !== undefined)
    const blocked = new Set([...nested, ...this.#busy.values()].map(({ outer }) => outer))
    if (![...this.#busy.keys()].every((connection) => blocked.has(connection))) return undefined
    // A connection that was given back and lent again can close a circle, so the chain is bounded.
    const depthOf = (user: User<T> | undefined, depth = 0): number =>
      user?.outer === undefined || depth > this.#busy.size
        ? depth
        : depthOf(this.#busy.get(user.outer), depth + 1)
    return nested.toSorted((a, b) => depthOf(b) - depthOf(a))[0]
  }

  async #open(): Promise<void> {
    this.#opening += 1
    try {
      const connection = await this.#options.open()
      connection.driver.stream.unref()
      this.#idle.push({ connection, since: performance.now() })
      this.#failure = undefined
    } catch (error) {
      this.#failure = error
      // Another login may still succeed, so the last one decides.
      if (this.#opening > 1) return
      // While other connections are in use, callers wait for those. That is how work goes on if the server is full.
      if (!this.#options.makeRoom(error) && this.#busy.size === 0)
        for (const waiter of this.#waiters) this.#refuse(waiter, error)
    } finally {
      this.#opening -= 1
    }
    this.#serve()
  }

  #refuse(waiter: Waiter<T>, error: unknown): void {
    if (this.#waiters.delete(waiter)) waiter.reject(asStoreNotReached(error))
  }

  /** It compares times instead of relying on the timer, which fires too late in a process that was frozen. */
  #retireIdle(idleMs = this.#options.idleMs): void {
    const oldest = this.#closing === undefined ? performance.now() - idleMs : Infinity
    const surplus = this.count - (this.#findStuck() === undefined ? this.#size : this.#busy.size + 1)
    for (const [index, entry] of this.#idle.splice(0).entries()) {
      const { driver } = entry.connection
      if (isClosed(driver)) continue
      const isWanted = entry.since > oldest && index >= surplus && this.#options.isCurrent(entry.connection)
      if (isWanted) this.#idle.push(entry)
      // A goodbye keeps the server from logging an aborted connection.
      else
        driver.end(() => {
          driver.stream.destroySoon()
        })
    }
    if (this.#idle.length === 0) return
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined
      this.#retireIdle()
    }, this.#options.idleMs / 2).unref()
  }
}
