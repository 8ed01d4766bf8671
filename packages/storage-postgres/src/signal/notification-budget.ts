import type { Clock } from '@litebus/core'

/** The fraction of the time for which senders may hold PostgreSQL's server-wide lock for notifications. */
const maxShare = 0.25
/** The size of the bucket: how many notifications may arrive at once before they count as too frequent. */
const burst = 8
/** The assumed duration of a commit, until {@link NotificationBudget.leased} has supplied a measurement. */
const assumedCommitMs = 3

/**
 * Tells when notifications are so frequent that they would slow senders down.
 *
 * A transaction that notifies holds a server-wide lock while it commits, so each notification occupies that
 * lock for the duration of one commit. This leaky bucket allows as many notifications as fit into `maxShare` of
 * the time: with commits of 1 ms, that is 250 per second.
 *
 * The duration of a commit is estimated from the statements that lease rows. Each of them includes a commit, so
 * the fastest recent one gives an upper bound.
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

  /** Records how long a statement that leased rows took to execute, to estimate the duration of a commit. */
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
