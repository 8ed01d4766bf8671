import { setImmediate as nextTurn } from 'node:timers/promises'
import { systemClock, type Clock } from '@litebus/core'

/** Real time, of which a test can skip parts. Backoff and polling need no help, and a long timeout expires on demand. */
export interface SkippingClock extends Clock {
  /** Lets the process handle the answers that have arrived, moves time on in one step, and fires what is due. */
  skip(ms: number): Promise<void>
}

export function skippingClock(): SkippingClock {
  let skippedMs = 0
  const timers = new Set<{ readonly at: number; readonly update: () => void }>()
  const monotonic = (): number => systemClock.monotonic() + skippedMs
  return {
    now: () => systemClock.now() + skippedMs,
    monotonic,
    schedule(delayMs, callback) {
      const at = monotonic() + delayMs
      const cancel = (): void => {
        real.cancel()
        timers.delete(timer)
      }
      const fire = (): void => {
        cancel()
        callback()
      }
      let real = systemClock.schedule(delayMs, fire)
      const update = (): void => {
        real.cancel()
        if (at <= monotonic()) fire()
        else real = systemClock.schedule(at - monotonic(), fire)
      }
      const timer = { at, update }
      timers.add(timer)
      return { cancel }
    },
    async skip(ms) {
      for (let turn = 0; turn < 5; turn++) await nextTurn()
      skippedMs += ms
      for (const timer of [...timers].sort((one, other) => one.at - other.at))
        if (timers.has(timer)) timer.update()
    },
  }
}
