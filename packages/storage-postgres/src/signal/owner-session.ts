import { setMaxListeners } from 'node:events'
import type { Clock, Logger } from '@litebus/core'
import { untilAborted, type LeaseGuard, type Timer } from '@litebus/core/adapter'
import { pollingClock } from '@litebus/core/internal'
import type { Database } from '../database/database.ts'
import { sqlStateOf } from '../errors/translate-error.ts'
import type { Names } from '../sql/names.ts'
import type { DirectConnection } from './listener.ts'
import { OwnerTable, type OwnerStatement } from './owner-table.ts'
import { backendOf, backendQuery } from './shared-client.ts'

/** Options of an {@link OwnerSession}. */
interface OwnerSessionOptions {
  readonly database: Pick<Database, 'run'>
  readonly names: Names
  /** Must advance at the rate of the database's clock. */
  readonly clock: Clock
  readonly logger: Logger
  /**
   * How long, in milliseconds, other processes must have seen this process's advisory lock missing before
   * they consider this process dead and end its leases.
   */
  readonly timeoutMs: number
}

/**
 * A connection that holds the advisory lock which shows that this process is alive. `session` is the key of
 * that lock.
 */
interface LockedConnection extends DirectConnection {
  readonly session: string
  readonly backend: string
  /**
   * Whether the lease owners of this process are registered in the owner table with the key of this
   * connection's lock. While this is true and the connection lasts, no other process ends their leases early.
   */
  isRegistered: boolean
  /**
   * Whether the owners have to be registered again. That is needed if there is a new owner, or if the table
   * may name a lock that no connection holds.
   */
  isOutdated: boolean
  /**
   * The statement that has been sent as a sign of life and is not answered yet, with the number of timer
   * ticks (tenths of `timeoutMs`) for which it has waited.
   */
  pending: { readonly done: Promise<void>; ticks: number } | undefined
}

type RegisterStatement = (holdsLock: boolean) => OwnerStatement

const ticksPerTimeout = 10
/**
 * How many ticks this process trusts its leases after sending a successful sign of life (a statement that shows that
 * it is alive). Other processes may take over the leases after `timeoutMs`, which is 10 ticks. Stopping at 8 leaves
 * one tick to notice that the trust has expired and abort the handlers, and one for the handlers to end.
 */
const trustedTicks = 8
/**
 * A connection that does not respond for this many ticks is replaced. Ticks are counted instead of time, so
 * that a blocked event loop does not cause a timeout.
 */
const silentTicks = 3
/**
 * Before messages are leased, {@link OwnerSession.guard} may have to send a statement to prove that this process is
 * alive. It tries again if, for example, the response comes too late to prove that. This is the maximum number of
 * tries.
 */
const maxConfirmations = 3
/** Limit on tracked owners; the oldest are evicted first. */
const rememberedOwners = 100
/**
 * If a write to the owner table fails on the listening connection with one of these SQLSTATEs, it is retried through
 * the pool. The listening connection can have another role (option `listen`), which might lack privileges (42501) or
 * default to a stricter isolation level (40001).
 */
const statesForPool = new Set<string | undefined>(['42501', '40001'])

/**
 * Lets other processes detect a crash of this process. Also stops the handlers of this process before another
 * process can wrongly conclude that this one is dead.
 *
 * The listening connection holds an advisory lock, whose key is called the session. The owner table maps each
 * lease owner to its session. Other processes end an owner's leases after they have seen the lock of that
 * owner's session missing for `timeoutMs`.
 *
 * This process regularly sends a statement as a sign of life: either a query on the connection that holds the lock,
 * or the write of a new row to the owner table. A successful query proves that the lock is still held. Other processes
 * restart their `timeoutMs` countdown when they see a new row. Either way, if a statement that was sent at time T
 * succeeds, no other process can consider this one dead before T + `timeoutMs`. So this process trusts its leases
 * until shortly before that time.
 *
 * When that trust expires, no more work starts. The connection that holds the lock may still look open, for example if
 * the event loop was merely blocked. Running work then continues until more is known: a response proves that the lock
 * was held all along, whereas the loss of the connection aborts the work.
 */
export class OwnerSession {
  readonly #options: OwnerSessionOptions
  readonly #table: OwnerTable
  readonly #tickMs: number
  readonly #owners = new Set<string>()
  #connection: LockedConnection | undefined
  /**
   * The key of the advisory lock of the listening connection. Each new listening connection locks a new key, and each
   * row of the owner table records a key. A write to that table deletes this process's rows with earlier keys, but
   * always keeps the rows with this key.
   *
   * The field is set before the lock is taken, so that a write sent through the pool during the wait for the lock
   * already spares the new key. Such a write can reach the server after the connection has written its rows with that
   * key.
   */
  #locked: string | undefined
  #throughPool: Promise<void> | undefined
  /**
   * Before this monotonic time, other processes cannot consider this process dead, and so cannot end its leases. The
   * time is infinite until the first write to the owner table is sent, because the leases of an owner that is not in
   * that table are never ended before they expire.
   */
  #trustedUntil = Infinity
  #term = this.#newTerm()
  #timer: Timer | undefined
  #isClosed = false

  /** Does nothing before {@link OwnerSession.begin}. */
  constructor(options: OwnerSessionOptions) {
    this.#options = options
    this.#table = new OwnerTable(options.names, options.timeoutMs)
    this.#tickMs = options.timeoutMs / ticksPerTimeout
  }

  /**
   * Call this before leasing messages. Returns the `LeaseGuard` for the new leases, which tells the processor
   * when other processes may have considered this process dead, and ended its leases.
   *
   * This process regularly sends a statement as a sign of life. If the last successful sign of life is older
   * than 80% of `timeoutMs`, this method first sends a new one, and waits for the response.
   *
   * @throws StoreUnavailableError if the sign of life cannot be sent.
   */
  async guard(): Promise<LeaseGuard> {
    for (let sent = 0; sent < maxConfirmations && !this.#isTrusted() && !this.#isClosed; sent += 1) {
      const connection = this.#connection
      await (connection?.isRegistered === true ? this.#beat(connection) : this.#beatThroughPool())
    }
    return this.#term.guard
  }

  /**
   * Like {@link OwnerSession.guard}, without waiting. Returns undefined if the last sign of life is too old.
   */
  validGuard(): LeaseGuard | undefined {
    const { guard } = this.#term
    return guard.isValid() ? guard : undefined
  }

  /** Adds an owner that leases through this storage. */
  leases(owner: string): void {
    if (this.#owners.has(owner)) return
    const [oldest] = this.#owners
    if (this.#owners.size >= rememberedOwners && oldest !== undefined) this.#owners.delete(oldest)
    this.#owners.add(owner)
    if (this.#connection === undefined) return
    this.#connection.isOutdated = true
    void this.#beat(this.#connection)
  }

  /** Takes the advisory lock on a new connection; rejects if that fails. */
  async begin(direct: DirectConnection): Promise<void> {
    const session = this.#table.nextSession()
    this.#locked = session
    const result = await direct.query(`${backendQuery}, pg_advisory_lock($1::bigint)`, [session])
    if (direct.ended.aborted || this.#isClosed) return
    const backend = backendOf(result)
    this.#connection = {
      ...direct,
      session,
      backend,
      isRegistered: false,
      isOutdated: false,
      pending: undefined,
    }
    direct.ended.addEventListener('abort', () => {
      this.#connection = undefined
      this.#locked = undefined
      this.#revokeIfExpired()
    })
    if (this.#timer === undefined) this.#scheduleTick()
    if (this.#owners.size > 0) void this.#beat(this.#connection)
  }

  /**
   * Deletes this process's rows from the owner table. After that, any leases that this process still holds
   * last until they expire.
   */
  async close(): Promise<void> {
    this.#isClosed = true
    this.#timer?.cancel()
    // The lock is released explicitly, because a shared connection stays open after this storage has closed.
    this.#connection?.query('select pg_advisory_unlock($1::bigint)', [this.#locked]).catch(() => undefined)
    if (this.#trustedUntil === Infinity) return
    try {
      await Promise.allSettled([this.#connection?.pending?.done, this.#throughPool])
      await this.#options.database.run('deregister lease owners', ...this.#table.deregister())
      this.#extendTrust(Infinity)
    } catch {
      // The rows remain. Other processes consider this process dead, and delete its rows a day later.
    }
  }

  /**
   * Schedules the next sign of life. All `OwnerSession` objects of this process tick at the same moments, so
   * that those on one connection can share a single query.
   */
  #scheduleTick(): void {
    this.#timer = pollingClock(this.#options.clock).schedule(this.#tickMs, () => {
      this.#scheduleTick()
      if (this.#owners.size > 0) this.#tick()
    })
  }

  #tick(): void {
    const connection = this.#connection
    if (connection === undefined) {
      if (this.#trustedUntil !== Infinity) this.#beatThroughPool().catch(() => undefined)
    } else if (connection.pending === undefined) void this.#beat(connection)
    else if (++connection.pending.ticks >= silentTicks) connection.drop(new DOMException('', 'TimeoutError'))
    this.#revokeIfExpired()
  }

  /**
   * Sends a statement on the connection as a sign of life. If the statement fails, the connection is dropped.
   */
  #beat(connection: LockedConnection): Promise<void> {
    connection.pending ??= {
      ticks: 0,
      done: untilAborted(this.#confirm(connection), connection.ended)
        .catch(connection.drop)
        .finally(() => {
          connection.pending = undefined
        }),
    }
    return connection.pending.done
  }

  async #confirm(connection: LockedConnection): Promise<void> {
    if (!connection.isRegistered || connection.isOutdated) {
      connection.isOutdated = false
      // `#revokeIfExpired` aborts the running handlers if `#trustedUntil` passes while `isRegistered` is false, which
      // a slow response could cause. So on the first registration (`#trustedUntil` is still infinite), set the flag
      // before the response arrives. Setting it early is safe: this process has no row in the owner table yet, and
      // cannot be considered dead without one.
      connection.isRegistered ||= this.#trustedUntil === Infinity
      await this.#register(connection.session, (statement) =>
        connection.query(...statement(true)).catch((error: unknown) => {
          if (!statesForPool.has(sqlStateOf(error))) throw error
          return this.#writeThroughPool(statement)
        }),
      )
      connection.isRegistered ||= this.#isTrusted()
      return
    }
    const sentAt = this.#options.clock.monotonic()
    if (backendOf(await connection.query(backendQuery)) !== connection.backend) {
      throw new Error('expected the session that holds the lock, found another one, as through a pooler')
    }
    if (!connection.ended.aborted) this.#extendTrust(sentAt)
  }

  /**
   * Shows that this process is alive while it has no listening connection to hold its advisory lock. Other processes
   * consider a process dead once its lock has been missing for `timeoutMs`. So each call registers the lease owners
   * under a new lock key, through the pool. Nobody holds that lock either, but a new key restarts the period.
   */
  #beatThroughPool(): Promise<void> {
    return (this.#throughPool ??= this.#register(this.#table.nextSession(), (statement) =>
      this.#writeThroughPool(statement),
    ).finally(() => {
      this.#throughPool = undefined
      if (this.#connection !== undefined) this.#connection.isOutdated = true
    }))
  }

  #writeThroughPool(statement: RegisterStatement): Promise<unknown> {
    return this.#options.database.run('register lease owners', ...statement(false))
  }

  async #register(session: string, write: (statement: RegisterStatement) => Promise<unknown>): Promise<void> {
    const sentAt = this.#options.clock.monotonic()
    // `#trustedUntil` is the time before which no other process can consider this one dead. It is infinite until the
    // first write to the owner table. That write can succeed even if its response is lost, so lower `#trustedUntil`
    // before sending it.
    this.#trustedUntil = Math.min(this.#trustedUntil, sentAt + trustedTicks * this.#tickMs)
    const awaitsTakeovers = !this.#isTrusted()
    const registration = { owners: [...this.#owners], session, locked: this.#locked, awaitsTakeovers }
    await write((holdsLock) => this.#table.register({ ...registration, holdsLock }))
    // If `#trustedUntil` has passed, another process may have considered this one dead and ended its leases (a
    // takeover). The row just written does not rule that out. What happens to the leases depends on the connection:
    // - If the connection is still open and was already registered, the leases are kept. The next successful query on
    //   the connection will prove that its advisory lock was never missing, and extend `#trustedUntil`.
    // - Otherwise the existing leases are revoked. Extending `#trustedUntil` allows new leases, which a takeover in
    //   progress could end too. So it is extended only if this write has waited for all takeovers (`awaitsTakeovers`).
    if (!this.#isTrusted()) {
      if (this.#connection?.isRegistered === true) return
      this.#revokeIfExpired()
      if (!awaitsTakeovers) return
    }
    this.#extendTrust(sentAt)
  }

  #isTrusted(): boolean {
    return this.#options.clock.monotonic() < this.#trustedUntil
  }

  #extendTrust(sentAt: number): void {
    this.#trustedUntil = Math.max(this.#trustedUntil, sentAt + trustedTicks * this.#tickMs)
    if (this.#term.guard.revoked.aborted) this.#term = this.#newTerm()
  }

  #revokeIfExpired(): void {
    if (this.#isTrusted() || this.#connection?.isRegistered === true) return
    if (this.#term.guard.revoked.aborted || this.#isClosed) return
    this.#options.logger.warn(
      'no contact with PostgreSQL: running handlers are aborted, since other processes may take over their messages; raise ownerTimeoutMs to tolerate longer outages',
      { ownerTimeoutMs: this.#options.timeoutMs },
    )
    this.#term.revocation.abort()
  }

  /**
   * Starts a term: a period in which no other process can have considered this process dead. All leases of a term
   * share one guard, which is revoked when the term ends.
   */
  #newTerm(): { readonly guard: LeaseGuard; readonly revocation: AbortController } {
    const revocation = new AbortController()
    const revoked = revocation.signal
    // Each unfinished batch adds a listener to this signal, so Node's warning about many listeners is
    // switched off.
    setMaxListeners(0, revoked)
    return { revocation, guard: { revoked, isValid: () => !revoked.aborted && this.#isTrusted() } }
  }
}
