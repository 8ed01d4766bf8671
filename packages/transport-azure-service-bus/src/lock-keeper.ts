import type { Clock } from '@litebus/core'
import { answerTo, createLinkedList, type ListEntry, type Timer } from '@litebus/core/adapter'
import { codeOf } from './errors.ts'

/** A lock of a message or session that is held. */
export interface HeldLock {
  /** Asks the service to begin its duration anew. */
  renew(): Promise<unknown>
  /** It ran out, or the service says that it is gone. Called once. */
  onLost(): void
}

/**
 * Renews locks for as long as they are held, by the time that has passed here: the clocks of the service and of this machine
 * need not agree. What is given up soon is never renewed, so that it costs nothing.
 */
export interface LockKeeper {
  /**
   * A lock was given just now, for the duration that was declared; the service may say that it ends earlier. It is renewed
   * until the returned entry is removed.
   */
  hold(lock: HeldLock, declaredMs: number, until?: Date): ListEntry
  /** Renews nothing any more. */
  close(): void
}

class Held {
  readonly lock: HeldLock
  listed: ListEntry | undefined
  readonly durationMs: number
  /** When the last request left that was granted. */
  renewedAt: number
  renewing = false

  constructor(lock: HeldLock, durationMs: number, renewedAt: number) {
    this.lock = lock
    this.durationMs = durationMs
    this.renewedAt = renewedAt
  }
}

/** Of its duration, how much may pass before a lock is renewed, until the answer, and between two looks. */
const renewAfter = 1 / 2
const answerWithin = 1 / 4
const lookEvery = 1 / 8

/** No lock of the service is shorter, whatever a clock that is wrong makes of it. */
const shortestLockMs = 5000

/** Holds nothing yet. */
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
      await answerTo(renewal, { clock, limitMs: state.durationMs * answerWithin })
    } catch (error) {
      // Anything else may pass while there is time left.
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
