import type { Clock } from '../../ports/runtime/clock.ts'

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
      // In a simulated browser, such as jsdom, a timer is a number and has no `unref`.
      unref: () => void (timer as Partial<NodeJS.Timeout>).unref?.(),
    }
  },
})

/** Longest delay that JavaScript timers support: 2³¹−1 ms; anything longer, and `NaN`, fires at once. */
export const maxTimerMs: number = 2 ** 31 - 1

/** Clamps a delay to the range from 0 to `maxTimerMs`; `NaN` becomes 0. */
export function clampTimerMs(delayMs: number): number {
  if (!(delayMs > 0)) return 0
  return Math.min(delayMs, maxTimerMs)
}
