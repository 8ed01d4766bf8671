import type { TenantLimit } from '@litebus/core'
import type { LimitCounter } from '@litebus/core/adapter'
import {
  afterCharge,
  tokensOf,
  type Allowance,
  type KeyLimit,
  type TokenBucket,
} from '@litebus/core/internal'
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
  #provisional: TokenBucket['provisional']
  #fullAt = 0
  heldUntil = 0

  /** Its state, without the slots of steps. */
  counter(now: number): LimitCounter {
    for (const row of this.#leased) if ((row.lease ?? row.lostLease) === undefined) this.#leased.delete(row)
    return {
      usedSlots: [...this.#leased].filter((row) => isHeld(row, now)).length,
      ...this.#bucket(now),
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
  charge(limit: KeyLimit, row: Row, now: number): void {
    if (limit.concurrency !== undefined) this.#leased.add(row)
    this.takeTokens(limit, 1, now)
  }

  takeTokens(limit: KeyLimit, count: number, now: number): void {
    const bucket = afterCharge(this.#bucket(now), limit, count)
    if (bucket === undefined) return
    this.#tokens = bucket.tokens
    this.#chargedAt = now - bucket.chargedAgoMs
    this.#provisional = bucket.provisional
    this.#fullAt = Math.max(now + bucket.keepMs, bucket.provisional ? this.#fullAt : 0)
  }

  #bucket(now: number): TokenBucket {
    const provisional = this.#provisional
    return { tokens: this.#tokens, chargedAgoMs: now - this.#chargedAt, ...(provisional && { provisional }) }
  }

  /** Whether new counters would allow the same. */
  isIdle(now: number): boolean {
    return (
      now >= Math.max(this.#fullAt, this.heldUntil) &&
      [...this.#leased].every((row) => (row.lease ?? row.lostLease) === undefined)
    )
  }
}
