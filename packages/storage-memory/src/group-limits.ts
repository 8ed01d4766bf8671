import type { LeaseRequest } from '@litebus/core/adapter'
import { burstOf, type Allowance } from '@litebus/core/internal'
import { isHeld, type Row } from './row.ts'

/** The token bucket and the concurrency slots of one group. */
export class GroupLimits {
  readonly #leased = new Set<Row>()
  #tokens = Infinity
  #countedAt = 0

  /** What the limits of a request allow now. */
  allowance(request: LeaseRequest, now: number): Allowance {
    for (const row of this.#leased) if ((row.lease ?? row.lostLease) === undefined) this.#leased.delete(row)
    const held = [...this.#leased].filter((row) => isHeld(row, now)).length
    return { slots: (request.globalConcurrency ?? Infinity) - held, tokens: this.#tokensAt(request, now) }
  }

  /** Charges a leased row. */
  charge(request: LeaseRequest, row: Row, now: number): void {
    if (request.globalConcurrency !== undefined) this.#leased.add(row)
    if (request.rateLimit === undefined) return
    this.#tokens = this.#tokensAt(request, now) - 1
    this.#countedAt = now
  }

  #tokensAt({ rateLimit }: LeaseRequest, now: number): number {
    if (rateLimit === undefined) return Infinity
    return Math.min(
      burstOf(rateLimit),
      this.#tokens + (Math.abs(now - this.#countedAt) * rateLimit.max) / rateLimit.perMs,
    )
  }
}
