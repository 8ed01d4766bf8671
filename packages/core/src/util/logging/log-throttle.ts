import type { Clock } from '../../ports/runtime/clock.ts'

/**
 * Records an event of a kind. Returns 0 if its log line is to be suppressed. Otherwise returns the number of events
 * since the last line of that kind, including this one, which the line reports as `count`.
 */
export type LogThrottle = (kind?: string) => number

/** Kinds can come from messages and handlers, so their number is limited. */
const maxKinds = 1000

/** Allows one log line per kind and window. It has no timer, so it does not keep the process alive. */
export function createLogThrottle(clock: Pick<Clock, 'monotonic'>, windowMs = 10_000): LogThrottle {
  const kinds = new Map<string, { readonly loggedAt: number; suppressed: number }>()
  return (kind = '') => {
    const now = clock.monotonic()
    const last = kinds.get(kind)
    if (last !== undefined && now - last.loggedAt < windowMs) {
      last.suppressed += 1
      return 0
    }
    if (last === undefined && kinds.size >= maxKinds) kinds.clear()
    kinds.set(kind, { loggedAt: now, suppressed: 0 })
    return (last?.suppressed ?? 0) + 1
  }
}
