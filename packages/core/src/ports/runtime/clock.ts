/** A cancellable timer. */
export interface Timer {
  /** Cancels the timer; calling it twice, or after it fired, does nothing. */
  readonly cancel: () => void
  /** Lets the process exit before the timer fires. */
  readonly unref?: () => void
}

/** The library's source of time; injected so that tests can control it. */
export interface Clock {
  /** Wall clock, in milliseconds since the epoch. Never used for lease expiry, which follows the store's clock. */
  now(): number
  /** Monotonic milliseconds, for deadlines and durations. Advances in step with the timers of `schedule`. */
  monotonic(): number
  /** Calls back once after `delayMs`, never within this call; delays are clamped to a finite value in [0, 2³¹−1]. */
  schedule(delayMs: number, callback: () => void): Timer
}
