import { retry } from '@litebus/core'
import { createLogThrottle, errorFields, type RetryResult } from '@litebus/core/adapter'
import { failureOfResult, isolateLogger } from '@litebus/core/internal'
import type { BusPlan } from '../../plan/plan.ts'
import type { GroupLimits } from '../step-limiter.ts'

/** The length of a hold whose `afterMs` is not a number, as when a response lacks `Retry-After`. */
const defaultHoldMs = 1000
const longestHoldMs = 3_600_000

const refusals = {
  holdGroup:
    'expected a rateLimit, globalConcurrency or tenantLimits for holdGroup, found none; give the group of the handler a limit, or name such a group in limitsOf of the step',
  holdKey:
    'expected tenantLimits for holdKey, found none; add that option to the group of the handler, or name such a group in limitsOf of the step',
}

/** Creates `GroupLimits.hold`. `isLimited` says whether a group has any limit. */
export function createHold<TTransaction>(
  { options, storage }: BusPlan<TTransaction>,
  { has, isLimited }: Pick<GroupLimits, 'has'> & { readonly isLimited: (group: string) => boolean },
): GroupLimits['hold'] {
  const throttle = createLogThrottle(options.clock)
  return async ({ group, key }, result) => {
    const kind = result.holdGroup === true ? 'holdGroup' : 'holdKey'
    if (kind === 'holdGroup' ? !isLimited(group) : !has(group, 'tenantLimits'))
      return refused(result, refusals[kind])
    const postponed = { ...result, holdGroup: false, holdKey: false }
    // Work without a tenant or key shares no limit of a key, so nothing else has to wait.
    if (kind === 'holdKey' && key === '') return postponed
    const forMs = Math.min(failureOfResult(result)?.retryAfterMs ?? defaultHoldMs, longestHoldMs)
    await storage.inbox.limits
      .hold(group, kind === 'holdKey' ? key : undefined, forMs)
      .catch((error: unknown) => {
        const count = throttle(group)
        if (count > 0)
          isolateLogger(options.logger).warn('a hold could not be stored, so only one message waits', {
            group,
            count,
            ...errorFields(error),
          })
      })
    return postponed
  }
}

function refused({ afterMs }: RetryResult, reason: string): RetryResult {
  return Object.assign(
    retry({ code: 'HOLD_WITHOUT_RATE_LIMIT', ...(afterMs !== undefined && { afterMs }) }),
    { reason },
  )
}
