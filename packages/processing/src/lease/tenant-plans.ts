/*
 * A function in `tenantLimits.overrides` may ask a database, but a lease call cannot wait for that. So the stores get a function
 * that answers at once with the last known limits of a tenant, its plan, and asks the application in the background.
 */
import type { Clock, Logger, TenantLimit, TenantLimits } from '@litebus/core'
import { createLogThrottle, errorFields, inFreshContext, withTimeout } from '@litebus/core/adapter'
import { isPromiseLike, readTenantLimit } from '@litebus/core/internal'
import { isDeepStrictEqual } from 'node:util'

/** An answer, or the failure to get one, is renewed after this time. */
const keepMs = 30_000
/** The plan of a tenant without work is forgotten after this time. */
const forgetMs = 3_600_000
/** A backlog of many tenants must not flood the application's database. */
const maxOpenQuestions = 8

interface Surroundings {
  readonly group: string
  readonly clock: Clock
  readonly logger: Logger
}

/** Returns limits whose `overrides` answer at once. `onChange` is called when a later answer has changed a plan. */
export function withKnownPlans(
  limits: TenantLimits | undefined,
  { group, clock, logger }: Surroundings,
  onChange: () => void,
): TenantLimits | undefined {
  const lookUp = limits?.overrides
  if (typeof lookUp !== 'function') return limits
  /** In the order in which they were asked about. */
  const plans = new Map<string, { limit: TenantLimit | undefined; readonly askedAt: number }>()
  const queued = new Set<string>()
  const throttle = createLogThrottle(clock, 60_000)
  let open = 0

  const ask = async (key: string): Promise<void> => {
    const plan = { limit: plans.get(key)?.limit, askedAt: clock.monotonic() }
    plans.delete(key)
    plans.set(key, plan)
    open += 1
    try {
      const answer = lookUp(key)
      const known = plan.limit
      const onLate = () => new DOMException(`expected an answer within ${String(keepMs)} ms`, 'TimeoutError')
      if (!isPromiseLike(answer)) plan.limit = readTenantLimit(answer)
      else {
        plan.limit = readTenantLimit(
          await withTimeout(Promise.resolve(answer), { clock, limitMs: keepMs, onLate }),
        )
        if (!isDeepStrictEqual(plan.limit, known)) onChange()
      }
    } catch (error) {
      const count = throttle(group)
      if (count > 0)
        logger.warn('the function in tenantLimits.overrides has failed, so a tenant keeps its last limits', {
          group,
          key,
          count,
          ...errorFields(error),
        })
    } finally {
      open -= 1
    }
  }
  const askQueued = (): void => {
    for (const key of queued) {
      if (open >= maxOpenQuestions) return
      queued.delete(key)
      void inFreshContext(() => ask(key).then(askQueued))
    }
  }
  const overrides = (key: string): TenantLimit | undefined => {
    const now = clock.monotonic()
    if (now - (plans.get(key)?.askedAt ?? -Infinity) >= keepMs) {
      for (const [other, { askedAt }] of plans) {
        if (now - askedAt < forgetMs) break
        plans.delete(other)
      }
      queued.add(key)
      askQueued()
    }
    return plans.get(key)?.limit
  }
  return { ...limits, overrides }
}
