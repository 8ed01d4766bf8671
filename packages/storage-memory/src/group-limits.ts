import type { ProcessorLimits, RateBucket } from '@litebus/core/adapter'
import { burstOf, type Allowance } from '@litebus/core/internal'
import { isHeld, type Row } from './row.ts'

type Limits = Pick<ProcessorLimits, 'globalConcurrency' | 'rateLimit'>

/** The token bucket and the concurrency slots of one group, or of one tenant in it. */
export class GroupLimits {
  readonly #leased = new Set<Row>()
  bucket: RateBucket = { tokens: Infinity, countedAt: 0, nextTurnAt: 0, heldUntil: 0 }
  #fullAt = 0

  /** What the limits of a request allow now. */
  allowance(request: Limits, now: number): Allowance {
    for (const row of this.#leased) if ((row.lease ?? row.lostLease) === undefined) this.#leased.delete(row)
    const held = [...this.#leased].filter((row) => isHeld(row, now)).length
    return { slots: (request.globalConcurrency ?? Infinity) - held, tokens: this.#tokensAt(request, now) }
  }

  /** Charges a leased row. */
  charge(request: Limits, row: Row, now: number): void {
    if (request.globalConcurrency !== undefined) this.#leased.add(row)
    if (request.rateLimit === undefined) return
    this.bucket = { ...this.bucket, tokens: this.#tokensAt(request, now) - 1, countedAt: now }
    this.#fullAt = now + (burstOf(request.rateLimit) * request.rateLimit.perMs) / request.rateLimit.max
  }

  /** Whether new counters would allow the same. */
  isIdle(now: number): boolean {
    return now >= this.#fullAt && [...this.#leased].every((row) => (row.lease ?? row.lostLease) === undefined)
  }

  #tokensAt({ rateLimit }: Limits, now: number): number {
    if (rateLimit === undefined) return Infinity
    return Math.min(
      burstOf(rateLimit),
      this.bucket.tokens + (Math.abs(now - this.bucket.countedAt) * rateLimit.max) / rateLimit.perMs,
    )
  }
}
