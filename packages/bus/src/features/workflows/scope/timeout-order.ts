import type { Clock } from '@litebus/core'

type HoldsTimeout = (dueAt: number) => Promise<boolean>

/** A held call asks again within a second. One that has been silent for this long has ended in another way. */
const silenceMs = 2000

/**
 * Keeps the timeouts and sleeps of one run in their order. The backlog can end between the questions of two overdue calls. The
 * later call would then end first, and win a race that it has lost.
 */
export function holdingInOrder(holdsTimeout: HoldsTimeout, clock: Clock): HoldsTimeout {
  /** When each held due time was last asked about. */
  const held = new Map<number, number>()
  return async (dueAt) => {
    const since = clock.monotonic() - silenceMs
    const isBehind = held.entries().some(([other, askedAt]) => other < dueAt && askedAt > since)
    const isHeld = isBehind || (await holdsTimeout(dueAt))
    if (isHeld) held.set(dueAt, clock.monotonic())
    else held.delete(dueAt)
    return isHeld
  }
}
