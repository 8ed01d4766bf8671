import type { Clock } from '@litebus/core'
import { createLinkedList, withTimeout, type ListEntry, type Timer } from '@litebus/core/adapter'
import { codeOf } from './errors.ts'

/** A lock of a message or session that is held. */
export interface HeldLock {
  /** Renews the lock. */
  renew(): Promise<unknown>
  /** Called once, when the lock expires or the service reports it lost. */
  onLost(): void
}

/**
 * Renews locks while they are held, based on locally elapsed time, since the service's clock may differ. A lock that is
 * released early is never renewed, so it costs no request.
 */
export interface LockKeeper {
  /**
   * Registers a lock just acquired for `declaredMs`; the service may report an earlier expiry in `until`. The lock is
   * renewed until the returned entry is removed.
   */
  hold(lock: HeldLock, declaredMs: number, until?: Date): ListEntry
  /** Stops all renewals. */
  close(): void
}

class Held {
  readonly lock: HeldLock
  listed: ListEntry | undefined
  readonly durationMs: number
  /** When the last successful renewal request was sent. */
  renewedAt: number
  renewing = false

  constructor(lock: HeldLock, durationMs: number, renewedAt: number) {
    this.lock = lock
    this.durationMs = durationMs
    this.renewedAt = renewedAt
  }
}

/** Fractions of the lock duration: age at which to renew, renewal timeout, and check interval. */
const renewAfter = 1 / 2
const answerWithin = 1 / 4
const lookEvery = 1 / 8

/** The service's minimum lock duration; a shorter computed one is due to clock skew. */
const shortestLockMs = 5000

/** Creates a keeper with no locks. */
export function createLockKeeper(clock: Clock): LockKeeper {
  const held = createLinkedList<Held>()
  let timer: Timer | undefined
  let closed = false

  const lose = ({ lock, listed }: Held): void => {
    if (listed?.remove() === true) lock.onLost()
  }
  const renew = async (state: Held): Promise<void> => {
    state.renewing = true
    const askedAt = clock.monotonic()
    try {
      // A late answer still counts, but the next attempt does not wait for it.
      const renewal = state.lock.renew().then(() => (state.renewedAt = Math.max(state.renewedAt, askedAt)))
      await withTimeout(renewal, { clock, limitMs: state.durationMs * answerWithin })
    } catch (error) {
      // Other errors may be transient: retry until the lock expires.
      if (['MessageLockLost', 'SessionLockLost'].includes(codeOf(error) ?? '')) lose(state)
    }
    state.renewing = false
  }
  const look = (): void => {
    timer = undefined
    const now = clock.monotonic()
    let shortest = Number.POSITIVE_INFINITY
    for (const state of held.values()) {
      const age = now - state.renewedAt
      shortest = Math.min(shortest, state.durationMs)
      if (age >= state.durationMs) lose(state)
      else if (age >= state.durationMs * renewAfter && !state.renewing) void renew(state)
    }
    if (held.size > 0) lookAfter(shortest)
  }
  const lookAfter = (durationMs: number): void => {
    if (!closed) timer ??= clock.schedule(durationMs * lookEvery, look)
  }
  return {
    hold(lock, declaredMs, until) {
      const saidMs = until === undefined ? declaredMs : until.getTime() - clock.now()
      const durationMs = Math.min(declaredMs, Math.max(shortestLockMs, saidMs))
      const state = new Held(lock, durationMs, clock.monotonic())
      state.listed = held.add(state)
      lookAfter(durationMs)
      return state.listed
    },
    close() {
      closed = true
      timer?.cancel()
      held.clear()
    },
  }
}
