import { AsyncLocalStorage } from 'node:async_hooks'
import { clearInterval, clearTimeout, setImmediate, setInterval, setTimeout } from 'node:timers'
import type pg from 'pg'
import { processWide } from '@litebus/core/adapter'
import { isFailedLogin } from '../errors/login-errors.ts'
import { isServerFull } from '../errors/translate-error.ts'
import type { PostgresPool, PostgresPoolClient } from '../sql/postgres-client.ts'
import { createLoginWatch } from './failed-logins.ts'
import { LoginBackoff } from './login-backoff.ts'

type Callback = Parameters<PostgresPool['connect']>[0]

/**
 * A pool counts as busy above this many statements per second. In a pool that is not busy, a statement waits
 * up to `turnMs` for the previous statement, to reuse its connection.
 */
const busyRate = 100
const turnMs = 100
/**
 * A pool also counts as busy if statements have been queueing without a break for this long. `busyRate` alone
 * is not enough for a distant server: with a round trip of 20 ms, one connection runs only 50 statements per
 * second, however many are waiting.
 */
const busyLineMs = 250
/**
 * These apply after the server has refused a connection because of its connection limit. After such a
 * refusal, the pool keeps to the connections that it has, and tries to open one more every `probeMs`. The
 * restriction ends `limitMs` after the last refusal.
 */
const probeMs = 250
const limitMs = 10_000
/**
 * If another pool of this process has no connection at all, because the server is at its connection limit,
 * this pool closes one of its own, provided that this pool has at least `kept` connections. After closing
 * one, this pool opens no new connection for `withinMs` milliseconds, so that the other pool can connect.
 */
const handOver = { kept: 2, withinMs: 4 * probeMs }

const gates = processWide('poolGates', () => new WeakMap<PostgresPool, PoolGate>())
/** For each server, the last refusal that it gave to a pool without any connection. */
const starved = processWide('starvedPools', () => new Map<string, PoolGate['refusal']>())
const outside = AsyncLocalStorage.snapshot()

/**
 * Keeps a pool from opening connections that it does not need, or that the server would refuse. Its timers
 * use real time and not the injected clock, because they wait for the server.
 */
export class PoolGate {
  /**
   * How many connections this pool may use. It is normally infinite. After the server has refused a
   * connection because of its connection limit, it is the number of connections that the pool has.
   */
  limit: number = Infinity
  /** The server's last refusal of a connection. `at` is a value of `performance.now()`. */
  refusal: { readonly error: Error; readonly at: number } | undefined
  /**
   * Set by `ConnectionBudget`, which has its own queue of transactions that wait for `limit` to rise.
   * `isWaiting` tells whether that queue has any, and `admit` is called when `limit` has risen.
   */
  demand: { readonly isWaiting: () => boolean; readonly admit: () => void } | undefined
  readonly #pool: PostgresPool & Partial<Pick<pg.Pool, 'idleCount' | 'waitingCount'>>
  readonly #server: string
  readonly #waiters = new Set<Callback>()
  readonly #logins = new LoginBackoff(() => {
    outside(() => {
      this.#admit()
    })
  })
  readonly #watchLogins: () => void
  /** The number of clients that are checked out, or have been requested from the pool. */
  #taken = 0
  #probes = 0
  #probesFrom = -Infinity
  #timer: NodeJS.Timeout | undefined
  #lastTurn: Promise<unknown> | undefined
  #lineSince = 0
  #rate = { since: -Infinity, count: 0, busyUntil: -Infinity }

  private constructor(pool: PostgresPool) {
    this.#pool = pool
    this.#watchLogins = createLoginWatch(pool)
    const ofPg = pool as Partial<pg.Pool>
    const { options } = ofPg
    // When a connection is removed while callers are waiting, a pool of `pg` opens a new one by itself. That login
    // has to be watched too, so that its socket is closed if the login fails.
    if (ofPg.ending !== undefined) ofPg.on?.('remove', this.#watchLogins)
    this.#server =
      URL.parse(options?.connectionString ?? '')?.host ?? [options?.host, options?.port].join(':')
  }

  /** The one gate of all storages on a pool. */
  static of(pool: PostgresPool): PoolGate {
    return gates.getOrInsertComputed(pool, () => new PoolGate(pool))
  }

  /** Whether nobody is waiting for a connection. False if the pool does not report its number of waiters. */
  get isUncontended(): boolean {
    return this.#waiters.size === 0 && this.#pool.waitingCount === 0
  }

  /** Whether the pool can serve another caller without a login. */
  get hasSpare(): boolean {
    return (this.#pool.idleCount ?? 0) > (this.#pool.waitingCount ?? 0)
  }

  /**
   * The error of the last login if that login has failed, and otherwise undefined.
   */
  get loginFailure(): Error | undefined {
    return this.#logins.failure
  }

  /**
   * Runs short work of the store. While the pool is not busy, such work runs one piece after another on a
   * single connection, so that the other connections reach their idle timeout and close.
   */
  inTurn<T>(work: () => Promise<T>): Promise<T> {
    if (this.#countAsBusy()) return work()
    const result = this.#lastTurn?.then(work) ?? work()
    const { promise: turn, resolve } = Promise.withResolvers<undefined>()
    const end = (): void => {
      clearTimeout(timer)
      if (this.#lastTurn === turn) this.#lastTurn = undefined
      resolve(undefined)
    }
    const timer = setTimeout(end, turnMs)
    this.#lastTurn = turn
    result.then(end, end)
    return result
  }

  /** Checks a client out as soon as the limit allows. */
  connect(callback: Callback): void {
    this.#waiters.add(callback)
    this.#admit()
  }

  /** Withdraws a call of `connect`, unless the request has already been passed to the pool. */
  cancel(callback: Callback): void {
    this.#waiters.delete(callback)
  }

  /**
   * Returns a client to the pool, or closes it if `error` is given.
   *
   * `client.release` synchronously runs the callback of the next caller that waits for a connection. That
   * callback would inherit the current async context, including the store's tracing span. So `client.release`
   * is called outside that context.
   */
  giveBack(client: PostgresPoolClient, error?: Error): void {
    outside(() => {
      this.#taken -= 1
      client.release(error ?? this.#makeRoom())
      this.#admit()
    })
  }

  /**
   * Makes room for another pool that has no connection because the same server is at its connection limit. If there
   * is such a pool, returns an error to pass to `client.release`, which then closes the connection. Without this, the
   * other pool (of a transport or another partition) would wait until this pool had finished its backlog.
   */
  #makeRoom(): Error | undefined {
    const refusal = starved.get(this.#server)
    if (refusal === undefined || this.#granted < handOver.kept) return undefined
    // Pause after giving up a connection. Freeing one may not help the starved pool, whose own role or database may be
    // at its limit. Without a pause, this pool would then close one connection after another in vain. The pause lasts
    // until this pool has had time to reopen the connection.
    if (performance.now() < this.#probesFrom + handOver.withinMs) return undefined
    starved.delete(this.#server)
    if (performance.now() - refusal.at > handOver.withinMs) return undefined
    this.refusal = refusal
    this.#probesFrom = performance.now() + handOver.withinMs
    this.#shrink()
    return refusal.error
  }

  #shrink(): void {
    this.limit = Math.min(this.limit, this.#granted)
    this.#timer ??= outside(() => setInterval(this.#probe, probeMs).unref())
  }

  #countAsBusy(): boolean {
    const now = performance.now()
    if (now - this.#rate.since > 1000) this.#rate = { ...this.#rate, since: now, count: 0 }
    if (this.#lastTurn === undefined) this.#lineSince = now
    if (++this.#rate.count > busyRate || now - this.#lineSince > busyLineMs) this.#rate.busyUntil = now + 2000
    return now < this.#rate.busyUntil
  }

  /**
   * The number of connections that the pool has. A probe, that is, an attempt to open one more connection
   * after the server has refused one, counts only after it has succeeded.
   */
  get #granted(): number {
    return this.#taken - this.#probes + (this.#pool.idleCount ?? 0)
  }

  #admit(): void {
    for (const callback of this.#waiters) {
      if (this.#taken - this.#probes >= this.limit) return
      const isRetry = this.#logins.failure !== undefined && !this.hasSpare
      if (isRetry && !this.#logins.tryNext()) return
      this.#waiters.delete(callback)
      this.#take((error, client) => {
        if (isServerFull(error)) this.#shrink()
        if (error !== undefined && isFailedLogin(error)) this.#onFailedLogin(error)
        else if (isRetry) this.#logins.reset()
        callback(error, client)
        if (isRetry) this.#admit()
      })
    }
  }

  /**
   * Records a failed login. If the pool still has a connection that may serve the waiting callers, they keep waiting.
   * Otherwise they all fail with this error, so that they do not each try to log in.
   */
  #onFailedLogin(error: Error): void {
    this.#logins.failed(error)
    if (this.#taken > 0 || this.hasSpare) return
    const waiters = [...this.#waiters]
    this.#waiters.clear()
    for (const waiter of waiters) waiter(error, undefined)
  }

  #take(callback: Callback): void {
    this.#taken += 1
    const answer: Callback = (error, client) => {
      if (client === undefined) {
        this.#taken -= 1
        this.#watchLogins()
      }
      if (isServerFull(error)) this.refusal = { error, at: performance.now() }
      callback(error, client)
      // If connecting has failed for any other reason than the server's connection limit, `limit` is lifted,
      // so that each waiting caller tries to connect and gets its own error.
      if (client === undefined && !isServerFull(error)) this.#raise(Infinity)
    }
    if (!this.hasSpare) this.#watchLogins()
    try {
      this.#pool.connect(answer)
    } catch (error) {
      answer(error as Error, undefined)
    }
  }

  /**
   * Tries to open one more connection to a server that has refused one because of its connection limit. A
   * pool opens a connection only if it has no idle one, so the probe briefly checks out all idle connections
   * too.
   */
  readonly #probe = (): void => {
    if (performance.now() < this.#probesFrom) return
    // When the server refused a connection, `limit` was set to the number of connections that the gate knew of. That
    // number did not include the connections that the application had checked out directly. Once returned, such
    // connections show up as idle, so raise `limit` to include them.
    if ((this.#pool.idleCount ?? 0) > 0) this.#raise(this.#granted)
    if (performance.now() - (this.refusal?.at ?? 0) > limitMs) this.#raise(Infinity)
    else if (this.#probes === 0 && (this.#waiters.size > 0 || this.demand?.isWaiting() === true))
      for (let left = this.#pool.idleCount ?? 0; left >= 0; left--) {
        this.#probes += 1
        this.#take((_, client) => {
          this.#probes -= 1
          if (client !== undefined) this.#keepBriefly(client)
          else if (this.#granted === 0) starved.set(this.#server, this.refusal)
        })
      }
  }

  #keepBriefly(client: PostgresPoolClient): void {
    const ignore = (): void => undefined
    client.on('error', ignore)
    setImmediate(() => {
      const granted = Math.min(this.#granted, this.limit + 1)
      client.off('error', ignore)
      this.giveBack(client)
      if (this.#probes === 0) this.#raise(granted)
    })
  }

  #raise(limit: number): void {
    if (limit <= this.limit) return
    this.limit = limit
    if (limit === Infinity) {
      clearInterval(this.#timer)
      this.#timer = undefined
    }
    this.#admit()
    this.demand?.admit()
  }
}
