import { isLiteBusError, type Clock } from '@litebus/core'
import type { GivenUpLog } from '@litebus/core/adapter'
import type { DispatchOutcome } from '@litebus/processing'

/** After this time the failures count, since the handler itself may have opened the other transaction. */
const patienceMs = 300_000
const delayRangeMs = { min: 1000, max: 30_000 }
const maxRemembered = 10_000

/**
 * Returns the error handler of transactional dispatches. A message waits without using an attempt while another transaction
 * is writing one of its follow-ups: that is usually an earlier attempt, whose end the database has not noticed yet.
 */
export function createDuplicateWaits(
  clock: Clock,
  givenUp: GivenUpLog,
  random: () => number,
): (messageId: string, error: unknown) => DispatchOutcome {
  const waitingSince = new Map<string, number>()
  return (messageId, error) => {
    if (!isLiteBusError(error, 'DUPLICATE_IN_FLIGHT')) throw error
    const since = waitingSince.get(messageId) ?? clock.monotonic()
    const [oldest = ''] = waitingSince.set(messageId, since).keys()
    if (waitingSince.size > maxRemembered) waitingSince.delete(oldest)
    const waitedMs = clock.monotonic() - since
    if (waitedMs >= patienceMs) throw error
    givenUp.report({ as: 'skipped', messageId, place: 'inbox', category: 'CONFLICT', code: error.code })
    const longestMs = Math.min(delayRangeMs.max, Math.max(delayRangeMs.min, waitedMs))
    // Without jitter, messages that send the same follow-up would collide again, and only one would finish each time.
    return { kind: 'unavailable', delayMs: Math.round((longestMs * (1 + random())) / 2) }
  }
}
