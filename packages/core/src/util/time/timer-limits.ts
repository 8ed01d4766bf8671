/** Longest delay that JavaScript timers support: 2³¹−1 ms; anything longer, and `NaN`, fires at once. */
export const maxTimerMs: number = 2 ** 31 - 1

/** Clamps a delay to the range from 0 to `maxTimerMs`; `NaN` becomes 0. */
export function clampTimerMs(delayMs: number): number {
  if (!(delayMs > 0)) return 0
  return Math.min(delayMs, maxTimerMs)
}
