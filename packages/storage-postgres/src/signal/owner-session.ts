import { randomBytes } from 'node:crypto'
import type { Clock } from '@litebus/core'
import { sleep } from '@litebus/core/adapter'
import type { Database } from '../database/database.ts'
import type { Names } from '../schema/names.ts'
import type { ListenerClient } from './listener.ts'

/** Delay before a failed write to the owner table is retried; well below `silentOwnerMs` in lost-leases.ts. */
const retryMs = 500

/**
 * Interval at which a process that has leased checks whether others have marked its lock as missing; well below
 * `silentOwnerMs` too.
 */
const watchMs = 2000

/** Limit on tracked owners; the oldest are evicted first. */
const rememberedOwners = 100

/**
 * Lets other processes detect a crash of this one. Its LISTEN connection holds an advisory lock, which PostgreSQL
 * releases when the connection closes; a table maps lease owners to that lock. A live process that loses the connection
 * deletes its rows from the table, so that its leases expire normally.
 */
export class OwnerSession {
  readonly #database: Database
  readonly #table: string
  readonly #clock: Clock
  readonly #owners = new Set<string>()
  readonly #closing = new AbortController()
  /** The lock that the connection holds. */
  #session: string | undefined
  /** Locks of closed connections that may still be listed in the table. */
  #past: readonly string[] = []
  #last: Promise<unknown> = Promise.resolve()

  /** Does nothing before {@link OwnerSession.begin}. */
  constructor(parts: { readonly database: Database; readonly names: Names; readonly clock: Clock }) {
    this.#database = parts.database
    this.#table = parts.names.owner
    this.#clock = parts.clock
  }

  /** Registers an owner that leases through this storage. */
  leases(owner: string): void {
    if (this.#owners.has(owner)) return
    const [oldest] = this.#owners
    if (this.#owners.size >= rememberedOwners && oldest !== undefined) this.#owners.delete(oldest)
    this.#owners.add(owner)
    if (this.#session !== undefined) this.#tell()
  }

  /** Takes the advisory lock on a direct connection; rejects if that fails. */
  async begin(client: Pick<ListenerClient, 'query'>): Promise<void> {
    const session = String(randomBytes(8).readBigInt64BE())
    await client.query(`select pg_advisory_lock(${session})`)
    this.end()
    this.#session = session
    this.#tell()
    void this.#watch(session)
  }

  /**
   * Behind a firewall or a load balancer, the listener may notice a closed connection only with its next heartbeat,
   * after others have taken this process for dead. So rows that they have marked as missed are deleted through the
   * pool.
   */
  async #watch(session: string): Promise<void> {
    const text = `delete from ${this.#table} where session = $1::bigint and missed_at is not null`
    for (;;) {
      await sleep(this.#clock, watchMs, this.#closing.signal)
      if (this.#session !== session || this.#closing.signal.aborted) return
      if (this.#owners.size > 0)
        await this.#database.run('clear missed owners', text, [session]).catch(() => undefined)
    }
  }

  /** Called when the connection has ended; deletes its rows. */
  end(): void {
    if (this.#session === undefined) return
    this.#past = [...this.#past, this.#session]
    this.#session = undefined
    this.#tell()
  }

  /** Deletes this process's rows from the table; call before the connection is closed. */
  async close(): Promise<void> {
    this.#closing.abort()
    this.end()
    await this.#last
  }

  /** Serializes the writes; each uses the state at the time it runs. */
  #tell(): void {
    this.#last = this.#last.then(async () => {
      while (!(await this.#write()) && !this.#closing.signal.aborted) {
        await sleep(this.#clock, retryMs, this.#closing.signal)
      }
    })
  }

  async #write(): Promise<boolean> {
    const [session, past, owners] = [this.#session, this.#past, [...this.#owners]]
    if (session === undefined && past.length === 0) return true
    const text = `with past as (
        delete from ${this.#table} where session = any ($1::bigint[]) or missed_at < clock_timestamp() - interval '1 day'
      ) insert into ${this.#table} (owner, session) select u.owner, $2::bigint from unnest($3::text[]) u(owner)
      where $2::bigint is not null on conflict do nothing`
    try {
      await this.#database.run('register lease owners', text, [past, session ?? null, owners])
    } catch {
      return false
    }
    this.#past = this.#past.filter((one) => !past.includes(one))
    return true
  }
}
