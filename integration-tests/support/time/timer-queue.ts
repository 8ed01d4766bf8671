import { AsyncResource } from 'node:async_hooks'
import type { Clock } from '@litebus/core'

/** The timers of a clock that a test drives. Their times are rounded up to 10 ms, so that one turn serves many. */
export function createTimerQueue(monotonic: () => number) {
  const timers = new Set<{ at: number; callback: () => void }>()
  const schedule: Clock['schedule'] = (delayMs, callback) => {
    const context = new AsyncResource('Timer')
    const timer = {
      at: Math.ceil((monotonic() + Math.max(1, delayMs)) / 10) * 10,
      callback: () => {
        context.runInAsyncScope(callback)
      },
    }
    timers.add(timer)
    return { cancel: () => void timers.delete(timer), unref: () => undefined }
  }
  return {
    schedule,
    nextAt: (): number => Math.min(...[...timers].map(({ at }) => at)),
    fireDue: (): void => {
      const now = monotonic()
      for (const timer of [...timers].filter(({ at }) => at <= now))
        if (timers.delete(timer)) timer.callback()
    },
  }
}
