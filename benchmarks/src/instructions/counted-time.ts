/*
 * Lets the time of this process pass by round trips. A processor adapts its batches to how long its handlers take, and
 * under Valgrind they take far longer than they really do, and differently in each run.
 */
import { setInterval } from 'node:timers'

/** Longer timers are timeouts and periodic tasks. They are set and cleared at their real cost, but never fire. */
const longestMs = 500
const neverMs = 2 ** 31 - 1
const idleMs = 20

/** Replaces the monotonic clock and the global timers. Returns the function that advances them. */
export function replaceTime(): (ms: number) => void {
  const real = { setTimeout, clearTimeout, now: performance.now.bind(performance) }
  const timers = new Map<unknown, { readonly at: number; readonly fire: () => void }>()
  let [now, nextAt] = [0, Infinity]
  Object.assign(globalThis, {
    setTimeout(fire: () => void, ms = 0) {
      const timer = real.setTimeout(fire, neverMs)
      if (ms > longestMs) return timer
      timers.set(timer, { at: now + ms, fire })
      nextAt = Math.min(nextAt, now + ms)
      return timer
    },
    clearTimeout(timer: NodeJS.Timeout | undefined) {
      timers.delete(timer)
      real.clearTimeout(timer)
    },
  })
  // The real clock is still read, because that is a part of the cost.
  performance.now = () => now + 0 * real.now()

  const advance = (ms: number): void => {
    now += ms
    if (now < nextAt) return
    for (const [timer, { at, fire }] of [...timers]) {
      if (at > now || !timers.has(timer)) continue
      clearTimeout(timer as NodeJS.Timeout)
      fire()
    }
    nextAt = Math.min(...timers.values().map(({ at }) => at))
  }
  // Without this, a process that waits for nothing but a timer would wait forever.
  let before = now
  setInterval(() => {
    if (now === before) advance(1)
    before = now
  }, idleMs)
  return advance
}
