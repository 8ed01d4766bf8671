import type { Clock } from '@litebus/core'
import { sleep } from '@litebus/core/adapter'

/** How many times as long as silence everything may take: half a minute by default. */
const mostQuiets = 30

/** Tells when nothing more is to come from a broker, which never says so. A slow one must not be taken for an empty place. */
export class Patience {
  readonly #quietMs: number
  readonly #clock: Clock
  /** Undefined until something was to come. */
  #lastMs: number | undefined
  #longestGapMs: number | undefined
  #beganMs = 0

  constructor(quietMs: number, clock: Clock) {
    this.#quietMs = quietMs
    this.#clock = clock
  }

  /** The broker has agreed to deliver. */
  begin(): void {
    this.#lastMs = this.#clock.monotonic()
    this.#beganMs = this.#lastMs
  }

  /** A letter came. */
  came(): void {
    const nowMs = this.#clock.monotonic()
    this.#longestGapMs = Math.max(this.#longestGapMs ?? 0, nowMs - (this.#lastMs ?? nowMs))
    this.#lastMs = nowMs
  }

  /** Nothing could come until now, so that silence says nothing. */
  excuse(): void {
    if (this.#lastMs !== undefined) this.#lastMs = this.#clock.monotonic()
  }

  /** Waits a moment. What it takes longer was a stall of this process, and does not count as silence of the broker. */
  async wait(): Promise<void> {
    const waitMs = Math.min(this.#quietMs, 100)
    const dueMs = this.#clock.monotonic() + waitMs
    await sleep(this.#clock, waitMs)
    const nowMs = this.#clock.monotonic()
    const stalledMs = Math.max(0, nowMs - dueMs)
    this.#beganMs += stalledMs
    if (this.#lastMs !== undefined) this.#lastMs = Math.min(nowMs, this.#lastMs + stalledMs)
  }

  /** Whether so much time has passed that nothing more is expected. */
  isOver(): boolean {
    const quietMs =
      this.#longestGapMs === undefined ? 5 * this.#quietMs : Math.max(this.#quietMs, 3 * this.#longestGapMs)
    return this.#lastMs !== undefined && this.#clock.monotonic() - this.#lastMs >= quietMs
  }

  /** Whether it was waited for so long that letters must be coming in as fast as they are read: there is no end then. */
  isSpent(): boolean {
    return this.#lastMs !== undefined && this.#clock.monotonic() - this.#beganMs >= mostQuiets * this.#quietMs
  }
}
