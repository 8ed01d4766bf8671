import type { Clock } from '@litebus/core'

/** Called after a small batch, one that left no backlog, with the duration of its lease call. Returns how long to rest before the next one. */
export type PollingShare = (tookMs: number) => number

/** A message that arrives during a rest waits for its end. */
const longestRestMs = 50
/** How long a processor counts as busy after a small batch. */
const busyMs = 100

/** The busy processors of each key, with the time of their last small batch. */
const pools = new WeakMap<object, Map<object, number>>()

/**
 * Joins the processors that pass the same key. Traffic that is spread over several stores would cost a lease call per
 * message. Each processor therefore rests for one call per other busy processor, so that together they lease about as often
 * as a single one. None waits for another, whose store may hang.
 */
export function createPollingShare(key: object, clock: Clock): PollingShare {
  const busy = pools.get(key) ?? new Map<object, number>()
  pools.set(key, busy)
  const own = {}
  return (tookMs) => {
    const now = clock.monotonic()
    busy.set(own, now)
    for (const [member, at] of busy) if (now - at > busyMs) busy.delete(member)
    return Math.min(longestRestMs, tookMs * (busy.size - 1))
  }
}
