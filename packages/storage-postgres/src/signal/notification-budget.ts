import type { Clock } from '@litebus/core'

/** The share of the time for which senders may hold the lock. */
const maxShare = 0.25
/** Notifications that may exceed that share. */
const burst = 8
/** Applies until the first lease. */
const assumedCommitMs = 3

/**
 * A transaction that notifies holds a server-wide lock while it commits. This leaky bucket tells when that would slow
 * senders down. A lease that takes rows includes a commit, so the fastest recent one bounds the duration of a commit.
 */
export class NotificationBudget {
  readonly #clock: Clock
  #commitMs: number | undefined
  #level = 0
  #levelAt = 0

  /** Starts with an empty bucket. */
  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Whether notifications are too frequent. */
  get isSpent(): boolean {
    return this.#drain() > burst
  }

  /** Records a notification of any group. */
  notified(): void {
    this.#level = Math.min(this.#drain() + 1, 2 * burst)
  }

  /** Records the duration of a lease that took rows. */
  leased(tookMs: number): void {
    this.#commitMs = Math.max(1, Math.min(tookMs, (this.#commitMs ?? tookMs) * 1.05))
  }

  #drain(): number {
    const now = this.#clock.monotonic()
    this.#level = Math.max(
      0,
      this.#level - ((now - this.#levelAt) * maxShare) / (this.#commitMs ?? assumedCommitMs),
    )
    this.#levelAt = now
    return this.#level
  }
}
