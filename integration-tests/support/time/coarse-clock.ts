import type { Clock } from '@litebus/core'

/** A view of a clock on which each wait of a second or more takes at least `stepMs`, so that days pass with few polls. */
export function coarseClock(clock: Clock, stepMs: number): Clock {
  return {
    ...clock,
    schedule: (delayMs, callback) =>
      clock.schedule(delayMs < 1000 ? delayMs : Math.max(delayMs, stepMs), callback),
  }
}
