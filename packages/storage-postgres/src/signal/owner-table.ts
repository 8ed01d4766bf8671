import { randomBytes } from 'node:crypto'
import { takeoverLock } from '../schema/current/lost-leases.ts'
import type { Names } from '../sql/names.ts'

/** The text and values of a statement. */
export type OwnerStatement = readonly [text: string, values: unknown[]]

/** One write to the owner table. */
interface Registration {
  readonly owners: readonly string[]
  readonly session: string
  /**
   * The advisory lock key that this process has locked or is locking, if any. `session` is the key under which the
   * process now registers, and may be a later key that it has not locked. The write deletes this process's rows under
   * all keys before `session`, except those under `locked`.
   */
  readonly locked: string | undefined
  /** Whether the statement runs on the connection that holds the lock of `session`. */
  readonly holdsLock: boolean
  /**
   * Whether the write waits for all transactions that are ending the leases of dead owners. Such a transaction may
   * have seen `owners` as dead. Without the wait, it could also end the new leases that `owners` take after this
   * write.
   */
  readonly awaitsTakeovers: boolean
}

/**
 * The most rows that a process keeps in the owner table under one advisory lock key (`session`). Each lease owner has
 * one row. Above this number, registering the current owners deletes the rows of former owners. Those rows would
 * otherwise pile up, because each call of `runOnce` adds new owners.
 */
const maxRowsPerSession = '300'

/**
 * Builds one process's statements on the owner table. A process shows that it is alive by holding an advisory lock,
 * and the table maps each lease owner to the key of that lock. The key is called a session here; it is not a
 * PostgreSQL session.
 *
 * A process starts a new session, for example when it reconnects, by adding 1 to the key. A registration is a write
 * that records the owners under one session. It deletes only the rows of sessions with lower numbers, so a statement
 * that arrives late cannot undo a newer registration.
 *
 * The exception is a registration on the connection that holds the lock (`holdsLock`). It is known to be current, so
 * it also deletes the higher-numbered sessions that this process has started so far.
 *
 * For example, the connection is slow to take the lock of session 5. Meanwhile the process registers through the pool
 * under session 6. Nobody holds that lock, but a new key makes other processes restart their countdown to considering
 * this one dead. Once the connection has its lock, it registers under 5 and deletes the rows of 6.
 */
export class OwnerTable {
  readonly #names: Names
  readonly #timeoutMs: number
  readonly #first = randomBytes(8).readBigInt64BE() / 2n
  #last = this.#first

  /**
   * `timeoutMs` is how long other processes must have seen this process's advisory lock missing before they
   * consider this process dead.
   */
  constructor(names: Names, timeoutMs: number) {
    this.#names = names
    this.#timeoutMs = timeoutMs
  }

  /** A new session number, which is also the key of its advisory lock. */
  nextSession(): string {
    this.#last += 1n
    return String(this.#last)
  }

  /** Registers owners under a session. Also deletes the rows of any owners that have counted as dead for a day. */
  register({ owners, session, locked, holdsLock, awaitsTakeovers }: Registration): OwnerStatement {
    const { owner } = this.#names
    return [
      `with past as (
        delete from ${owner} where ctid = any (array(
          select ctid from ${owner}
          where (session >= $1::bigint and session < $7::bigint and session is distinct from $3::bigint)
            or (session = $2::bigint and owner <> all ($5::text[])
              and (select count(*) from ${owner} where session = $2::bigint) > ${maxRowsPerSession})
            or missed_at + coalesce(timeout, '0') < clock_timestamp() - interval '1 day'
          for update skip locked))
      ) insert into ${owner} (owner, session, timeout, server_started_at)
      select u.owner, $2::bigint, $4::double precision * interval '1 millisecond', pg_postmaster_start_time()
      from unnest($5::text[]) u(owner)
      where case when $6::boolean then pg_advisory_xact_lock(${takeoverLock(this.#names)})::text = '' else true end
      on conflict do nothing`,
      [
        String(this.#first),
        session,
        locked ?? null,
        this.#timeoutMs,
        owners,
        awaitsTakeovers,
        holdsLock ? String(this.#last + 1n) : session,
      ],
    ]
  }

  /** Deletes all rows of this process. */
  deregister(): OwnerStatement {
    return [
      `delete from ${this.#names.owner} where session between $1::bigint and $2::bigint`,
      [String(this.#first), String(this.#last)],
    ]
  }
}
