import { randomBytes } from 'node:crypto'
import { takeoverLock } from '../schema/current/lost-leases.ts'
import type { Names } from '../sql/names.ts'

/** The text and values of a statement. */
export type OwnerStatement = readonly [text: string, values: unknown[]]

/** One write to the owner table. */
interface Registration {
  readonly owners: readonly string[]
  readonly session: string
  /** The session whose lock this process holds or is taking, if any. Its rows are kept. */
  readonly locked: string | undefined
  /** Whether the statement runs on the connection that holds the lock of `session`. */
  readonly holdsLock: boolean
  /** Whether to wait for transactions that may have seen these owners as dead. */
  readonly awaitsTakeovers: boolean
}

/** Beyond this, a session loses the rows of the owners that its process has forgotten. Each `runOnce` adds some. */
const maxRowsPerSession = '300'

/**
 * Builds one process's statements on the owner table. Its sessions are numbered consecutively and a registration deletes
 * only earlier ones, so a statement that arrives late cannot undo a newer one. One that holds its lock proves the
 * process alive when it runs, so it replaces all sessions that were numbered before it was sent.
 */
export class OwnerTable {
  readonly #names: Names
  readonly #timeoutMs: number
  readonly #first = randomBytes(8).readBigInt64BE() / 2n
  #last = this.#first

  /** `timeoutMs`: how long the lock of a session may be missing. */
  constructor(names: Names, timeoutMs: number) {
    this.#names = names
    this.#timeoutMs = timeoutMs
  }

  /** A new session number, which is also the key of its advisory lock. */
  nextSession(): string {
    this.#last += 1n
    return String(this.#last)
  }

  /** Registers owners under a session. Also deletes rows that have been dead for a day. */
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
