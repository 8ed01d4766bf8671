import type { Clock } from '@litebus/core'
import { sleep } from '@litebus/core/adapter'

/** Limit on the total reading time, as a multiple of `quietMs`: half a minute by default. */
const totalLimitFactor = 30

/**
 * Detects the end of a queue by an idle timeout, since brokers do not signal it. The timeout grows with the gaps
 * between deliveries, so that a slow broker does not look empty.
 */
export class IdleTimer {
  readonly #quietMs: number
  readonly #clock: Clock
  /** Start of the current idle period; undefined until reading has begun. */
  #lastMs: number | undefined
  #longestGapMs: number | undefined
  #beganMs = 0

  constructor(quietMs: number, clock: Clock) {
    this.#quietMs = quietMs
    this.#clock = clock
  }

  /** Starts or restarts the idle timer and the total timer, once the broker has confirmed the subscription. */
  begin(): void {
    this.#lastMs = this.#clock.monotonic()
    this.#beganMs = this.#lastMs
  }

  /** Records a delivery. */
  recordDelivery(): void {
    const nowMs = this.#clock.monotonic()
    this.#longestGapMs = Math.max(this.#longestGapMs ?? 0, nowMs - (this.#lastMs ?? nowMs))
    this.#lastMs = nowMs
  }

  /** Restarts the idle timer after a period in which nothing could be delivered. */
  restart(): void {
    if (this.#lastMs !== undefined) this.#lastMs = this.#clock.monotonic()
  }

  /** Sleeps briefly. Any overrun is a stall of this process and does not count as idle time of the broker. */
  async wait(): Promise<void> {
    const waitMs = Math.min(this.#quietMs, 100)
    const dueMs = this.#clock.monotonic() + waitMs
    await sleep(this.#clock, waitMs)
    const nowMs = this.#clock.monotonic()
    const stalledMs = Math.max(0, nowMs - dueMs)
    this.#beganMs += stalledMs
    if (this.#lastMs !== undefined) this.#lastMs = Math.min(nowMs, this.#lastMs + stalledMs)
  }

  /** Whether the idle timeout has passed, so that no more deliveries are expected. */
  hasExpired(): boolean {
    const quietMs =
      this.#longestGapMs === undefined ? 5 * this.#quietMs : Math.max(this.#quietMs, 3 * this.#longestGapMs)
    return this.#lastMs !== undefined && this.#clock.monotonic() - this.#lastMs >= quietMs
  }

  /** Whether the total time limit has passed: dead letters presumably arrive as fast as they are read. */
  isPastTotalLimit(): boolean {
    return (
      this.#lastMs !== undefined &&
      this.#clock.monotonic() - this.#beganMs >= totalLimitFactor * this.#quietMs
    )
  }
}
