import type { TenantLimit } from '@litebus/core'
import type { Charge, LimitCounter } from '@litebus/core/adapter'
import { leastTokens, tokensOf, unpaidTokens } from '@litebus/core/internal'

/**
 * Why a step is considered:
 * - `inTurn`: it is next in the line. It leaves the reservations of called tickets alone.
 * - `promised`: it has been called, or the lease of its job has paid for it. It may take whatever the store allows.
 * - `standIn`: called jobs fail to come, so it may use what is reserved for them.
 */
export type Standing = 'inTurn' | 'promised' | 'standIn'

/** What the lease of its job lends to a step. */
export interface Lent {
  readonly slot: boolean
  readonly token: boolean
}

/** Absorbs the rounding of times. */
const tolerance = 1e-9

/** What is left of the limits of a group, or of one key in it, while a gate decides whom to admit. */
export class Budget {
  readonly #limit: TenantLimit
  readonly #heldForMs: number
  #slots: number
  #tokens: number
  readonly #reserved = { slots: 0, tokens: 0 }

  constructor(limit: TenantLimit, counter: LimitCounter) {
    this.#limit = limit
    this.#heldForMs = counter.heldForMs
    this.#slots = (limit.concurrency ?? Infinity) - counter.usedSlots
    this.#tokens = tokensOf(counter, limit.rateLimit)
  }

  reserve(cost: number): void {
    this.#reserved.slots += 1
    this.#reserved.tokens += cost
  }

  /** What keeps a step from starting, and for how long. A step in turn may be up to `earlyMs` ahead of its token. */
  obstacle(
    standing: Standing,
    lent: Lent,
    earlyMs: number,
  ): { readonly limit: 'hold' | 'rateLimit' | 'globalConcurrency'; readonly waitMs: number } | undefined {
    if (this.#heldForMs > 0) return { limit: 'hold', waitMs: Math.ceil(this.#heldForMs) }
    const reserved = standing === 'inTurn' ? this.#reserved : { slots: 0, tokens: 0 }
    if (!lent.slot && this.#slots - reserved.slots < 1)
      return { limit: 'globalConcurrency', waitMs: Infinity }
    const { rateLimit } = this.#limit
    if (rateLimit === undefined) return undefined
    const perMs = rateLimit.max / rateLimit.perMs
    const needed = { promised: leastTokens, standIn: 1, inTurn: Math.max(leastTokens, 1 - earlyMs * perMs) }[
      standing
    ]
    const lacking = needed - (this.#tokens - reserved.tokens + Number(lent.token))
    return lacking > tolerance ? { limit: 'rateLimit', waitMs: Math.ceil(lacking / perMs) } : undefined
  }

  /** Takes the slot and the tokens of a step, and returns what the store has to check and charge for it. */
  spend(cost: number, lent: Lent): Charge {
    const { concurrency, rateLimit } = this.#limit
    const charge = {
      concurrency: lent.slot ? undefined : concurrency,
      rateLimit,
      paidTokens: Number(lent.token),
    }
    if (!lent.slot) this.#slots -= 1
    this.#tokens -= unpaidTokens(cost, charge)
    return charge
  }
}
