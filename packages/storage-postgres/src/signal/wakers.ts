import type { Clock } from '@litebus/core'

/** The first wait after work has come, and by how much each one outlasts the one before. */
const firstWaitMs = 5
const growth = 4

/**
 * The processors waiting for work on one axis, and whether work may have arrived since the last poll. One processor's
 * poll says nothing about another's, which may have begun before the work arrived, and waiters are anonymous. So after
 * work arrives, all of them poll again with backoff: after 5, 20, 80, 320 ms.
 */
export class Wakers {
  readonly #clock: Clock
  readonly #waiters = new Set<() => void>()
  #unseen = false
  #longestMs = Number.POSITIVE_INFINITY

  /** `clock` times the waits. */
  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Work may be there. */
  raise(): void {
    this.#unseen = true
    this.#longestMs = firstWaitMs
    for (const wake of [...this.#waiters]) wake()
  }

  /** A processor is polling now. */
  seen(): void {
    this.#unseen = false
  }

  /** Resolves when it is time to look, when the signal aborts or, with true, when the whole time is up. */
  wait(signal: AbortSignal, maxWaitMs: number): Promise<boolean> {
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
      const timer = this.#clock.schedule(waitMs, () => {
        this.#longestMs = Math.max(this.#longestMs, waitMs * growth)
        finish(waitMs === maxWaitMs)
      })
      this.#waiters.add(wake)
      signal.addEventListener('abort', wake, { once: true })
    })
  }
}
