/* The arithmetic of the counters in a `LimitStore`, for the storages and the bus. */
import type { RateLimit } from '../../ports/queue/lease.ts'
import type { Charge, LimitCounter, LimitHold } from '../../ports/features/limit-store.ts'
import { burstOf, type KeyLimit } from './lease-request.ts'

/**
 * The tokens that a step needs to start. It is less than one, so that a job can be woken ahead of its token. As the debt stays
 * below a whole token, at most `max + burst` starts happen in any period.
 */
export const leastTokens = 0.5

/** The most woken tickets that `LimitStore.read` adds to its answer. */
export const maxWokenTickets = 1000

/** How long a bucket is kept after a provisional charge, since only the unknown plan could tell when it is full. */
export const provisionalKeepMs: number = 31 * 86_400_000

/** The state of a token bucket. */
export type TokenBucket = Pick<LimitCounter, 'tokens' | 'chargedAgoMs' | 'provisional'>

/**
 * The tokens of a bucket now. It owes at most one period, even after its rate was lowered. The absolute value keeps a clock that
 * was set back from stopping it.
 */
export function tokensOf(
  { tokens, chargedAgoMs, provisional }: TokenBucket,
  rate: RateLimit | undefined,
): number {
  if (rate === undefined) return Infinity
  const { afterMs = 0, spent = -Infinity } = provisional ?? {}
  const left = Math.min(tokens + refillOf(afterMs, rate), burstOf(rate) - spent)
  return Math.min(burstOf(rate), Math.max(left, -rate.max) + refillOf(chargedAgoMs - afterMs, rate))
}

function refillOf(ms: number, rate: RateLimit | undefined): number {
  return rate === undefined ? 0 : (Math.abs(ms) * rate.max) / rate.perMs
}

/**
 * A bucket after `count` tokens are taken, and for how long it has to be stored. Undefined if these limits have no bucket.
 *
 * An ordinary charge stores the level by its own rate and `burst`. A provisional one must not, because the common `burst` would cut
 * a larger quota down for good. It records only what was spent, and `tokensOf` applies that to whichever plan it is given.
 *
 * Example: a key has 150 of 200 tokens, and the common `burst` is 10. After 10 provisional charges, `tokens` is 140 and `spent` is 10.
 * That leaves min(140, 10 - 10) = 0 tokens under the common limits, and min(140, 200 - 10) = 140 under the plan.
 */
export function afterCharge(
  bucket: TokenBucket,
  { rateLimit: rate, isProvisional }: KeyLimit,
  count: number,
): (TokenBucket & { readonly keepMs: number }) | undefined {
  const tokens = tokensOf(bucket, rate) - count
  const keepMs = rate === undefined ? 0 : ((burstOf(rate) - Math.min(0, tokens)) * rate.perMs) / rate.max
  if (isProvisional !== true) return rate && { tokens, chargedAgoMs: 0, keepMs }
  const { chargedAgoMs, provisional: { afterMs, spent } = { afterMs: 0, spent: 0 } } = bucket
  return {
    tokens: bucket.tokens - count,
    chargedAgoMs,
    provisional: {
      afterMs: chargedAgoMs,
      spent: Math.max(0, spent - refillOf(chargedAgoMs - afterMs, rate)) + count,
    },
    keepMs: Math.max(keepMs, provisionalKeepMs),
  }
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
