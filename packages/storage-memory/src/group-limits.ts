import type { RateLimit, TenantLimit } from '@litebus/core'
import type { LimitCounter } from '@litebus/core/adapter'
import { burstOf, tokensOf, type Allowance } from '@litebus/core/internal'
import { isHeld, type Row } from './row.ts'

/** The slots and tokens that lease calls leave to steps. */
export interface StepShare {
  readonly slots: number
  readonly tokens: number
}

/** The token bucket, the concurrency slots and the hold of one group, or of one tenant in it. */
export class GroupLimits {
  readonly #leased = new Set<Row>()
  #tokens = Infinity
  #chargedAt = 0
  #fullAt = 0
  heldUntil = 0

  /** Its state, without the slots of steps. */
  counter(now: number): LimitCounter {
    for (const row of this.#leased) if ((row.lease ?? row.lostLease) === undefined) this.#leased.delete(row)
    return {
      usedSlots: [...this.#leased].filter((row) => isHeld(row, now)).length,
      tokens: this.#tokens,
      chargedAgoMs: now - this.#chargedAt,
      heldForMs: Math.max(0, this.heldUntil - now),
    }
  }

  /** What these limits allow a lease call now. */
  allowance({ concurrency = Infinity, rateLimit }: TenantLimit, steps: StepShare, now: number): Allowance {
    const counter = this.counter(now)
    return {
      slots: concurrency - counter.usedSlots - steps.slots,
      tokens: tokensOf(counter, rateLimit) - steps.tokens,
      heldForMs: counter.heldForMs,
    }
  }

  /** Charges a leased row. */
  charge({ concurrency, rateLimit }: TenantLimit, row: Row, now: number): void {
    if (concurrency !== undefined) this.#leased.add(row)
    this.takeTokens(rateLimit, 1, now)
  }

  takeTokens(rate: RateLimit | undefined, count: number, now: number): void {
    if (rate === undefined) return
    this.#tokens = tokensOf({ tokens: this.#tokens, chargedAgoMs: now - this.#chargedAt }, rate) - count
    this.#chargedAt = now
    this.#fullAt = now + ((burstOf(rate) - Math.min(0, this.#tokens)) * rate.perMs) / rate.max
  }

  /** Whether new counters would allow the same. */
  isIdle(now: number): boolean {
    return (
      now >= Math.max(this.#fullAt, this.heldUntil) &&
      [...this.#leased].every((row) => (row.lease ?? row.lostLease) === undefined)
    )
  }
}
