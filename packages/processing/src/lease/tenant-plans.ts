/*
 * A function in `tenantLimits.overrides` may ask a database, but a lease call cannot wait for that. So the stores get a function
 * that answers at once with the last known limits of a tenant, its plan, and asks the application in the background.
 *
 * Until the first answer, the plan is `pendingPlan`, under which nothing starts. If the function has failed or hung for `patienceMs`,
 * it is `unknownPlan`: the common limits pace the work, but leave the tenant's quota as it is, apart from what that work spends.
 */
import type { Clock, Logger, TenantLimit, TenantLimits } from '@litebus/core'
import {
  createLogThrottle,
  errorFields,
  inFreshContext,
  withTimeout,
  withTimeoutOr,
} from '@litebus/core/adapter'
import { isPromiseLike, pendingPlan, readTenantLimit, unknownPlan } from '@litebus/core/internal'
import { isDeepStrictEqual } from 'node:util'

/** An answer is renewed after this time. */
const keepMs = 30_000
/** How long a tenant waits for the first answer. */
const patienceMs = 5000
/** A first lookup that fails is repeated after this time, or after a fifth of the time for which it has been failing. */
const retryMs = 1000
/** The plan of a tenant without work is forgotten after this time. */
const forgetMs = 3_600_000
/** A backlog of many tenants must not flood the application's database. */
const maxOpenQuestions = 8

interface Surroundings {
  readonly group: string
  readonly clock: Clock
  readonly logger: Logger
}

interface Plan {
  limit: TenantLimit | undefined
  /** The start of the time for which its tenant waits for the first answer. */
  readonly waitsSince: number
  askedAt: number
}

/** The plans of the tenants of one group. */
export interface Plans {
  /** The limits, whose `overrides` answer at once. */
  readonly limits: TenantLimits | undefined
  /** Undefined unless a tenant waits for a running lookup. Otherwise resolves when one has ended, or after a second. */
  nextAnswer(): Promise<void> | undefined
}

/** `onChange` is called when a later answer has changed the plan of a key. */
export function createPlans(
  limits: TenantLimits | undefined,
  { group, clock, logger }: Surroundings,
  onChange: (key: string) => void,
): Plans {
  const lookUp = limits?.overrides
  if (typeof lookUp !== 'function') return { limits, nextAnswer: () => undefined }
  /** In the order in which they were asked about. */
  const plans = new Map<string, Plan>()
  /** The keys whose lookup has to wait for others, and since when. */
  const queued = new Map<string, number>()
  const open = new Set<Plan>()
  const throttle = createLogThrottle(clock, 60_000)
  let answeredAt = -Infinity
  let ended = Promise.withResolvers<void>()

  /** A tenant behind other lookups keeps waiting for as long as those are answered. */
  const waitsSince = (queuedAt: number): number => Math.max(queuedAt, answeredAt)
  const isAwaited = (plan: Plan): boolean =>
    plan.limit === pendingPlan && clock.monotonic() - plan.waitsSince < patienceMs

  const ask = async (key: string, queuedAt: number): Promise<void> => {
    const plan: Plan = plans.get(key) ?? { limit: pendingPlan, waitsSince: waitsSince(queuedAt), askedAt: 0 }
    plan.askedAt = clock.monotonic()
    plans.delete(key)
    plans.set(key, plan)
    open.add(plan)
    try {
      const answer = lookUp(key)
      const known = plan.limit
      const onLate = () => new DOMException(`expected an answer within ${String(keepMs)} ms`, 'TimeoutError')
      plan.limit = readTenantLimit(
        isPromiseLike(answer)
          ? await withTimeout(Promise.resolve(answer), { clock, limitMs: keepMs, onLate })
          : answer,
      )
      answeredAt = clock.monotonic()
      if (isPromiseLike(answer) && !isDeepStrictEqual(plan.limit, known)) onChange(key)
    } catch (error) {
      const count = throttle(group)
      if (count > 0)
        logger.warn(
          'the function in tenantLimits.overrides has failed, so a tenant keeps its last limits, or gets the common ones after five seconds',
          { group, key, count, ...errorFields(error) },
        )
    } finally {
      open.delete(plan)
    }
  }
  const askQueued = (): void => {
    for (const [key, queuedAt] of queued) {
      // Lookups that hang must not keep the other tenants from being asked about.
      const recent = [...open].filter(({ askedAt }) => clock.monotonic() - askedAt < retryMs)
      if (recent.length >= maxOpenQuestions) return
      queued.delete(key)
      void inFreshContext(() => ask(key, queuedAt).then(afterLookup))
    }
  }
  const afterLookup = (): void => {
    askQueued()
    ended.resolve()
    ended = Promise.withResolvers()
  }
  const restMsOf = ({ limit, askedAt, waitsSince }: Plan): number =>
    limit === pendingPlan ? Math.min(keepMs, Math.max(retryMs, (askedAt - waitsSince) / 5)) : keepMs
  const isDue = (plan: Plan | undefined, now: number): boolean =>
    plan === undefined || (!open.has(plan) && now - plan.askedAt >= restMsOf(plan))

  const overrides = (key: string): TenantLimit | undefined => {
    const now = clock.monotonic()
    if (!queued.has(key) && isDue(plans.get(key), now)) {
      for (const [other, { askedAt }] of plans) {
        if (now - askedAt < forgetMs) break
        plans.delete(other)
      }
      queued.set(key, now)
    }
    askQueued()
    const plan = plans.get(key)
    if (plan === undefined)
      return now - waitsSince(queued.get(key) ?? now) < patienceMs ? pendingPlan : unknownPlan
    return plan.limit !== pendingPlan || isAwaited(plan) ? plan.limit : unknownPlan
  }
  return {
    limits: { ...limits, overrides },
    nextAnswer: () =>
      open.values().some(isAwaited)
        ? withTimeoutOr(ended.promise, { clock, limitMs: retryMs }, undefined)
        : undefined,
  }
}
