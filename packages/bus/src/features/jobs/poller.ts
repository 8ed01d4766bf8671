import type { Clock } from '@litebus/core'
import { type Timer, inFreshContext } from '@litebus/core/adapter'

/**
 * Calls `poll` again and again, one call at a time. `pauseMs` returns the time between the end of a call and the next, or
 * undefined while nobody needs one. The returned function has to be called whenever that answer may have changed.
 */
export function createPoller(
  clock: Clock,
  poll: () => Promise<void>,
  pauseMs: () => number | undefined,
): () => void {
  let timer: Timer | undefined
  let isPolling = false
  let polledAt = Number.NEGATIVE_INFINITY
  const run = async (): Promise<void> => {
    isPolling = true
    await poll()
    isPolling = false
    polledAt = clock.monotonic()
    plan()
  }
  const plan = (): void => {
    timer?.cancel()
    const pause = isPolling ? undefined : pauseMs()
    if (pause === undefined) return
    const delayMs = polledAt + pause - clock.monotonic()
    if (delayMs <= 0) void inFreshContext(run)
    else timer = clock.schedule(delayMs, () => void inFreshContext(run))
  }
  return plan
}
