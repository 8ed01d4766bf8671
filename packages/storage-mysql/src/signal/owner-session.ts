/*
 * Lets other processes take over the leases of a dead one long before they expire.
 *
 * A process that leases has a session: a row whose `alive_until` it renews five times per `ownerTimeoutMs`. Its lifeline
 * connection also holds a named lock. A session is dead when its row has run out and nobody holds its lock. The lock
 * protects a process whose event loop is blocked, and the row protects one that is reconnecting. A dead session never
 * becomes alive again, since a renewal requires the row not to have run out, or the lock to be still held.
 *
 * A process that gets no confirmation aborts its handlers before its row can run out, and begins a new session.
 *
 * A backup can lock the tables for longer than that, so that the row cannot be renewed. The named lock then counts as the
 * confirmation, since nobody can declare the session dead while it is held. But that lock ends with its connection, and the
 * row no longer bridges a reconnection. So such a confirmation holds only until an attempt to renew fails.
 */
import { inFreshContext, type LeaseGuard } from '@litebus/core/adapter'
import type { Database, OwnTransaction } from '../database/database.ts'
import { isBusy } from '../errors/server-errors.ts'
import { deleteFrom, literal, micros, now, randomKey } from '../sql/literals.ts'
import type { Tables } from '../sql/names.ts'
import { integer } from '../sql/rows.ts'

/** One session of this process. */
export interface LiveSession {
  readonly id: number
  readonly guard: LeaseGuard
}

/** The sessions of this process, one after another. */
export interface OwnerSession {
  /** Begins a session if there is none. */
  current(): Promise<LiveSession>
  close(): void
}

const doing = 'show that this process is alive'
/** The timer ticks this often per timeout. Every second tick renews the session. */
const ticksPerTimeout = 10
/** The session is given up this many ticks after the start of its last confirmed renewal. */
const patientTicks = 8

/** The sessions of release 3.0 have lower ids. */
const firstId = 2 ** 48

function lockOf(id: string): string {
  return `CONCAT('litebus:session:', ${id})`
}

/** The condition that the session with this id, an expression in SQL, is dead. */
export function isSessionDead(t: Tables, id: string): string {
  return `IF(COALESCE((SELECT alive_until FROM ${t.session} s WHERE s.id = ${id}), 0) < ${now}, IS_FREE_LOCK(${lockOf(id)}), 0)`
}

/** The condition that a process is alive which knows buckets and holds only as lists; see `lease/limit-cells.ts`. */
export function hasListingProcess(t: Tables): string {
  return `EXISTS (SELECT 1 FROM ${t.session} o WHERE o.id < ${literal(firstId)} AND NOT ${isSessionDead(t, 'o.id')})`
}

export function createOwnerSession(lifeline: Database, t: Tables, timeoutMs: number): OwnerSession {
  const until = `${now} + ${literal(micros(timeoutMs))}`
  const tickMs = timeoutMs / ticksPerTimeout
  let current: Promise<LiveSession> | undefined
  let stop: (() => void) | undefined
  let isClosed = false

  /** Takes the lock of a session, unless this connection has it already. */
  const hold = (id: string): string => `DO IF(IS_FREE_LOCK(${lockOf(id)}), GET_LOCK(${lockOf(id)}, 0), 0)`

  async function insert(id: string): Promise<void> {
    await lifeline.transaction(doing, async ({ run, defer }) => {
      const { rows } = await run(`SELECT id FROM ${t.session} o WHERE ${isSessionDead(t, 'o.id')} LIMIT 500`)
      if (rows.length > 0)
        defer(
          deleteFrom(
            t.session,
            'id',
            rows.map((row) => literal(integer(row.id))),
          ),
        )
      defer(`INSERT INTO ${t.session} VALUES (${id}, ${until})`)
      defer(hold(id))
    })
  }

  const isHeld = (id: string): string => `IS_USED_LOCK(${lockOf(id)}) = CONNECTION_ID()`

  async function renew(id: string): Promise<'renewed' | 'held' | 'dead'> {
    const write = async ({ run, defer }: OwnTransaction): Promise<'renewed' | 'dead'> => {
      const { rows } = await run(`SELECT 1 FROM ${t.session}
        WHERE id = ${id} AND (alive_until > ${now} OR ${isHeld(id)}) FOR UPDATE`)
      if (rows.length === 0) return 'dead'
      defer(`UPDATE ${t.session} SET alive_until = ${until} WHERE id = ${id}`)
      defer(hold(id))
      return 'renewed'
    }
    try {
      return await lifeline.transaction(doing, write, { isSingle: true })
    } catch (error) {
      if (isBusy(error) && (await lifeline.read(doing, `SELECT 1 FROM DUAL WHERE ${isHeld(id)}`)).length > 0)
        return 'held'
      throw error
    }
  }

  async function begin(): Promise<LiveSession> {
    const id = firstId + randomKey()
    const revoked = new AbortController()
    /** The start of the last renewal that was written. */
    let written = { tick: 0, at: performance.now() }
    /** The start of the last renewal that was written, or that has found the lock held. */
    let confirmed = written
    await insert(literal(id))
    let tick = 0
    let isRenewing = false
    const revoke = (): void => {
      if (revoked.signal.aborted) return
      clearInterval(timer)
      current = undefined
      revoked.abort()
      // Without its lock, the session dies when its row runs out, so that no lease of it can stay behind.
      lifeline.read(doing, `DO RELEASE_LOCK(${lockOf(literal(id))})`).catch(() => undefined)
    }
    const onTick = (): void => {
      // Ticks, unlike the clock, stand still while the event loop is blocked. The lock covers that time.
      tick += 1
      if (tick - confirmed.tick >= patientTicks) revoke()
      const isDue = tick - confirmed.tick >= 2 || performance.now() - confirmed.at >= 2 * tickMs
      if (!isDue || isRenewing || revoked.signal.aborted) return
      const started = { tick, at: performance.now() }
      isRenewing = true
      renew(literal(id))
        .then((outcome) => {
          if (outcome === 'dead') revoke()
          else confirmed = started
          if (outcome === 'renewed') written = started
        })
        .catch(() => (confirmed = written))
        .finally(() => (isRenewing = false))
    }
    const timer = inFreshContext(() => setInterval(onTick, tickMs).unref())
    stop = () => {
      clearInterval(timer)
    }
    if (isClosed) stop()
    const isValid = (): boolean =>
      !revoked.signal.aborted && performance.now() - confirmed.at < patientTicks * tickMs
    return { id, guard: { isValid, revoked: revoked.signal } }
  }

  return {
    current: () =>
      (current ??= begin().catch((error: unknown) => {
        current = undefined
        throw error
      })),
    close() {
      isClosed = true
      stop?.()
    },
  }
}
