/* The arithmetic of the counters in a `LimitStore`, for the storages and the bus. */
import type { RateLimit } from '../../ports/queue/lease.ts'
import type { Charge, LimitCounter, LimitHold } from '../../ports/features/limit-store.ts'
import { burstOf } from './lease-request.ts'

/**
 * The tokens that a step needs to start. It is less than one, so that a job can be woken ahead of its token. As the debt stays
 * below a whole token, at most `max + burst` starts happen in any period.
 */
export const leastTokens = 0.5

/** The most woken tickets that `LimitStore.read` adds to its answer. */
export const maxWokenTickets = 1000

/**
 * The tokens of a bucket now. It owes at most one period, even after its rate was lowered. The absolute value keeps a clock that
 * was set back from stopping it.
 */
export function tokensOf(
  { tokens, chargedAgoMs }: Pick<LimitCounter, 'tokens' | 'chargedAgoMs'>,
  rate: RateLimit | undefined,
): number {
  if (rate === undefined) return Infinity
  return Math.min(
    burstOf(rate),
    Math.max(tokens, -rate.max) + (Math.abs(chargedAgoMs) * rate.max) / rate.perMs,
  )
}

/** Whether a counter lets a step start, by the rule of `LimitStore.take`. */
export function allowsStart(counter: LimitCounter, { concurrency, rateLimit, paidTokens }: Charge): boolean {
  return (
    counter.heldForMs <= 0 &&
    counter.usedSlots < (concurrency ?? Infinity) &&
    tokensOf(counter, rateLimit) + paidTokens >= leastTokens
  )
}

/** The tokens that a start takes from a bucket. */
export function unpaidTokens(cost: number, { paidTokens }: Charge): number {
  return Math.max(0, cost - paidTokens)
}

/** The answer of `LimitReader.holdOf`, from the times at which the holds of a group and of a key end. */
export function laterHold(
  now: number,
  ofGroup: number,
  ofKey: number,
  key: string | undefined,
): LimitHold | undefined {
  if (key !== undefined && ofKey > Math.max(now, ofGroup)) return { until: new Date(ofKey), key }
  return ofGroup > now ? { until: new Date(ofGroup) } : undefined
}

const surrogate = /[^\0-\uFFFF]/u

/** Sorts keys by their bytes, as the databases do. Only surrogate pairs have another order in JavaScript. */
function compareKeys(a: string, b: string): number {
  if (surrogate.test(a) || surrogate.test(b)) return Buffer.from(a).compare(Buffer.from(b))
  return a < b ? -1 : Number(a > b)
}

/** Sorts keys into the order of their turns: first those after the key that had the last turn, and then the others. */
export function inTurnAfter(last: string, keys: Iterable<string>): string[] {
  const sorted = [...keys].sort(compareKeys)
  const next = sorted.findIndex((key) => compareKeys(key, last) > 0)
  return next < 0 ? sorted : [...sorted.slice(next), ...sorted.slice(0, next)]
}

/** What `tenantLimits` and turns count a message under. The empty key has no limits. */
export function limitKeyOf(message: {
  readonly limitKey?: string | undefined
  readonly tenantId?: string | undefined
}): string {
  return message.limitKey ?? message.tenantId ?? ''
}
