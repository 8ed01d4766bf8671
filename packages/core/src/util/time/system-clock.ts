import type { Clock } from '../../ports/clock.ts'
import { clampTimerMs } from './timer-limits.ts'

/** The system clock. */
export const systemClock: Clock = Object.freeze({
  now: () => Date.now(),
  monotonic: () => performance.now(),
  schedule(delayMs: number, callback: () => void) {
    const timer = setTimeout(callback, clampTimerMs(delayMs))
    return {
      cancel: () => {
        clearTimeout(timer)
      },
      // The timers of a simulated browser are numbers.
      unref: () => void (timer as Partial<NodeJS.Timeout>).unref?.(),
    }
  },
})
