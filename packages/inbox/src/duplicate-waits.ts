import { isLiteBusError } from '@litebus/core'
import type { GivenUpLog } from '@litebus/core/adapter'
import type { DispatchOutcome } from '@litebus/processing'
import type { WaitedMs } from './waits.ts'

/** After this time the failures count, since the handler itself may have opened the other transaction. */
const maxWaitMs = 300_000
const delayRangeMs = { min: 1000, max: 30_000 }

/**
 * Returns the error handler of transactional dispatches. A message waits without using an attempt while another transaction
 * is writing one of its follow-ups: that is usually an earlier attempt, whose end the database has not noticed yet.
 */
export function createDuplicateWaits(
  waited: WaitedMs,
  givenUp: GivenUpLog,
  random: () => number,
): (messageId: string, error: unknown) => Promise<DispatchOutcome> {
  return async (messageId, error) => {
    if (!isLiteBusError(error, 'DUPLICATE_IN_FLIGHT')) throw error
    const waitedMs = await waited(messageId)
    if (waitedMs >= maxWaitMs) throw error
    givenUp.report({ as: 'skipped', messageId, place: 'inbox', category: 'CONFLICT', code: error.code })
    const longestMs = Math.min(delayRangeMs.max, Math.max(delayRangeMs.min, waitedMs))
    // Without jitter, messages that send the same follow-up would collide again, and only one would finish each time.
    return { kind: 'unavailable', delayMs: Math.round((longestMs * (1 + random())) / 2) }
  }
}
