import type { Clock } from '@litebus/core'

/** The first wait after work has arrived, and the factor by which each later wait grows. */
const firstWaitMs = 5
const growth = 4

/**
 * The processors waiting for work of one group, and whether work may have arrived since the last poll. One processor's
 * poll says nothing about another's, which may have begun before the work arrived, and waiters are anonymous. So after
 * work arrives, all of them poll again with backoff: after 5, 20, 80, 320 ms.
 */
export class Wakers {
  readonly #clock: Clock
  readonly #idleClock: Clock
  readonly #waiters = new Set<() => void>()
  #unseen = false
  #longestMs = Number.POSITIVE_INFINITY

  /** `idleClock` times the waits of a whole poll interval, and `clock` the shorter ones. */
  constructor(clock: Clock, idleClock: Clock = clock) {
    this.#idleClock = idleClock
    this.#clock = clock
  }

  /** Signals that work may be available. */
  raise(): void {
    this.#unseen = true
    this.#longestMs = firstWaitMs
    for (const wake of [...this.#waiters]) wake()
  }

  /** A processor is polling now. If it is the only one, this poll sees all that has arrived. */
  seen(isAlone = false): void {
    this.#unseen = false
    if (isAlone) this.#longestMs = Number.POSITIVE_INFINITY
  }

  /** Resolves when it is time to poll or the signal aborts; true if all of `maxWaitMs` has passed. */
  wait(signal: AbortSignal, maxWaitMs: number, pollMs: number = maxWaitMs): Promise<boolean> {
    if (signal.aborted || this.#unseen) return Promise.resolve(false)
    const waitMs = Math.min(maxWaitMs, this.#longestMs)
    return new Promise((resolve) => {
      const finish = (timeIsUp: boolean): void => {
        this.#waiters.delete(wake)
        timer.cancel()
        signal.removeEventListener('abort', wake)
        resolve(timeIsUp)
      }
      const wake = (): void => {
        finish(false)
      }
      const timer = (waitMs === pollMs ? this.#idleClock : this.#clock).schedule(waitMs, () => {
        this.#longestMs = Math.max(this.#longestMs, waitMs * growth)
        finish(waitMs === maxWaitMs)
      })
      this.#waiters.add(wake)
      signal.addEventListener('abort', wake, { once: true })
    })
  }
}
