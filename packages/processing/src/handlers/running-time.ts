import type { Clock } from '@litebus/core'

/** Monotonic time that stands still while the process is frozen, as a serverless function is between invocations. */
export interface RunningTime {
  /** In milliseconds. */
  now(): number
  /** Returns the time `spanMs` from now, and watches for freezes until then. */
  after(spanMs: number): number
}

/** A freeze counts as at most this long. */
const stepMs = 2000

/** Detects a freeze by a late timer. If the clock's timers would keep the process alive, it counts all time instead. */
export function createRunningTime(clock: Clock): RunningTime {
  let frozenMs = 0
  let watchesUntil = Number.NEGATIVE_INFINITY
  let stepEndsAt: number | undefined

  const lateMs = (): number => (stepEndsAt === undefined ? 0 : Math.max(0, clock.monotonic() - stepEndsAt))
  const now = (): number => clock.monotonic() - frozenMs - lateMs()
  const step = (): void => {
    frozenMs += lateMs()
    stepEndsAt = undefined
    if (now() >= watchesUntil) return
    const timer = clock.schedule(stepMs, step)
    if (timer.unref === undefined) {
      timer.cancel()
      return
    }
    timer.unref()
    stepEndsAt = clock.monotonic() + stepMs
  }
  return {
    now,
    after(spanMs) {
      const end = now() + spanMs
      watchesUntil = Math.max(watchesUntil, end)
      if (stepEndsAt === undefined) step()
      return end
    },
  }
}
