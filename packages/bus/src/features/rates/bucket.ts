/*
 * How steps share the token bucket of a group with its lease calls.
 *
 * An attempt needs one token, takes its whole cost, and may leave the bucket in debt. So no cost is too large.
 *
 * A step that is refused gets a turn: the time at which the tokens of all steps before it will have arrived. It waits for
 * that time without a slot. A turn only schedules its wake-up, and the bucket still decides, so overdue turns cause no burst.
 * If the token is then a little late, the step lingers: it waits in its process instead of going to the back again.
 *
 * Lease calls know nothing of turns, and take each token as it arrives. So a step that has lingered may borrow, and needs
 * only a part of a token. As no start leaves a debt of a whole token, at most `max + burst` happen in any period.
 *
 * A hold is a debt that lasts for its duration, which lease calls respect as they do any other.
 */
import type { RateLimit } from '@litebus/core'
import type { RateBucket } from '@litebus/core/adapter'
import { burstOf, nextTokenInMs } from '@litebus/core/internal'

const longestLingerMs = 1000

/** A lingering step leaves a lease call this much time to take the token first, so that handlers advance too. */
const headStartMs = 25

/** Once the bucket has been full for this long, the outstanding turns are forgotten. Their jobs may have been cancelled. */
const abandonedAfterMs = 1000

const longestHoldMs = 3_600_000

/** Absorbs the rounding of times. */
const tolerance = 1e-6

/** What an attempt asks for. */
export interface Claim {
  readonly cost: number
  /** `paid`: the lease of its workflow has taken its first token. */
  readonly standing: 'new' | 'hasTurn' | 'hasLingered' | 'paid'
}

/** How long a refused attempt has to wait. */
export interface Refusal {
  readonly waitMs: number
  /** False if it is to linger. */
  readonly isTurn: boolean
}

/** A rule that changes a bucket. */
export type BucketRule = (
  bucket: RateBucket,
  now: number,
) => { readonly bucket: RateBucket; readonly result: Refusal | undefined }

/** Charges an attempt, or refuses it. */
export function take(rate: RateLimit, { cost, standing }: Claim): BucketRule {
  return (bucket, now) => {
    const refilled = refill(bucket, rate, now)
    const tokens = Math.min(burstOf(rate), refilled)
    const isAbandoned = refilled >= burstOf(rate) + tokensIn(rate, abandonedAfterMs)
    const nextTurnAt = isAbandoned ? 0 : bucket.nextTurnAt
    const mayBorrow = standing === 'hasLingered' && bucket.heldUntil <= now
    const hasToken = tokens > (mayBorrow ? tolerance : 1 - tolerance)
    if (standing === 'paid' || (hasToken && (standing !== 'new' || nextTurnAt <= now))) {
      const left = tokens - (standing === 'paid' ? Math.max(0, cost - 1) : cost)
      return { bucket: { ...bucket, tokens: left, countedAt: now, nextTurnAt }, result: undefined }
    }
    const tokenInMs = Math.max(0, nextTokenInMs(rate, tokens))
    if (standing === 'hasTurn' && tokenInMs <= longestLingerMs)
      return { bucket, result: { waitMs: tokenInMs + headStartMs, isTurn: false } }
    const turnAt = Math.max(nextTurnAt, now + tokenInMs)
    return {
      bucket: { ...bucket, nextTurnAt: turnAt + cost / tokensIn(rate, 1) },
      result: { waitMs: Math.ceil(turnAt - now), isTurn: true },
    }
  }
}

/** Keeps the bucket from having a token for some time. */
export function hold(rate: RateLimit, forMs: number): BucketRule {
  const heldMs = Math.min(forMs, longestHoldMs)
  return (bucket, now) => ({
    bucket: {
      ...bucket,
      tokens: Math.min(refill(bucket, rate, now), 1 - tokensIn(rate, heldMs)),
      countedAt: now,
      heldUntil: Math.max(bucket.heldUntil, now + heldMs),
    },
    result: undefined,
  })
}

function tokensIn({ max, perMs }: RateLimit, ms: number): number {
  return (ms * max) / perMs
}

/** The tokens now, without the limit of the burst. As in lease calls, a clock that was set back does not stop the group. */
function refill({ tokens, countedAt }: RateBucket, rate: RateLimit, now: number): number {
  return tokens + tokensIn(rate, Math.abs(now - countedAt))
}
