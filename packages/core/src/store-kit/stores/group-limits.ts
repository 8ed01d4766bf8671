import type { LeaseBatch, LeaseRequest, RateLimit } from '../../ports/lease.ts'
import type { ProcessorLimits } from '../../ports/processor-report.ts'

/** What the limits of a group allow now. A limit that is not set allows `Infinity`. */
export interface Allowance {
  /** Free slots of `globalConcurrency`. */
  readonly slots: number
  /** Tokens of `rateLimit`, with fractions. */
  readonly tokens: number
}

/** Without a burst, every message would take a lease call, and high rates could not be reached. */
const defaultBurstMs = 100

/** Whether a request or a processor has a limit across instances. */
export function hasGroupLimit(options: Pick<ProcessorLimits, 'globalConcurrency' | 'rateLimit'>): boolean {
  return options.globalConcurrency !== undefined || options.rateLimit !== undefined
}

/** The capacity of the token bucket. */
export function burstOf({ max, perMs, burst }: RateLimit): number {
  return burst ?? Math.min(max, Math.ceil((max * defaultBurstMs) / perMs))
}

/** The number of messages that a request may lease. */
export function allowedCount({ limit }: LeaseRequest, { slots, tokens }: Allowance): number {
  return Math.max(0, Math.min(limit, slots, Math.floor(tokens)))
}

/** The time until a bucket has a whole token. */
export function nextTokenInMs({ max, perMs }: RateLimit, tokens: number): number {
  return Math.ceil(((1 - tokens) * perMs) / max)
}

/** The result of a request that may lease nothing. */
export function limitedBatch(
  { rateLimit }: LeaseRequest,
  { tokens }: Allowance,
  mayBeDue: boolean,
): LeaseBatch {
  const lacksToken = rateLimit !== undefined && tokens < 1
  return {
    envelopes: [],
    parked: 0,
    more: false,
    ...(mayBeDue ? { limitedBy: lacksToken ? 'rateLimit' : 'globalConcurrency' } : {}),
    ...(lacksToken ? { nextDueInMs: nextTokenInMs(rateLimit, tokens) } : {}),
  }
}
