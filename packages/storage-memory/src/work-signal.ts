import type { Clock } from '@litebus/core'

/** The first wait after work has arrived, and the factor by which each later wait grows. */
const firstWaitMs = 5
const growth = 4

/**
 * Wakes the processors of one axis. One processor's poll says nothing about another's, which may have begun before the
 * work arrived, and waiters are anonymous. So after work arrives, all of them poll again with backoff: after 5, 20, 80,
 * 320 ms.
 */
export class MemoryWorkSignal {
  readonly #waiters = new Set<() => void>()
  #unseen = false
  #longestMs = Number.POSITIVE_INFINITY

  /** Signals that work may be available. */
  raise(): void {
    this.#unseen = true
    this.#longestMs = firstWaitMs
    for (const wake of [...this.#waiters]) wake()
  }

  /** A processor is polling now. */
  seen(): void {
    this.#unseen = false
  }

  /** Resolves when it is time to poll, at the latest after `maxWaitMs`, or when the signal aborts. */
  wait(clock: Clock, signal: AbortSignal, maxWaitMs: number): Promise<void> {
    if (signal.aborted || this.#unseen) return Promise.resolve()
    const waitMs = Math.min(maxWaitMs, this.#longestMs)
    return new Promise((resolve) => {
      const finish = (): void => {
        this.#waiters.delete(finish)
        timer.cancel()
        signal.removeEventListener('abort', finish)
        resolve()
      }
      const timer = clock.schedule(waitMs, () => {
        this.#longestMs = Math.max(this.#longestMs, waitMs * growth)
        finish()
      })
      this.#waiters.add(finish)
      signal.addEventListener('abort', finish, { once: true })
    })
  }
}
