import type { Charge, LimitCounter } from '@litebus/core/adapter'
import { burstOf, leastTokens, tokensOf, unpaidTokens, type KeyLimit } from '@litebus/core/internal'
import type { SlotForecast } from './lead.ts'

/** What the lease of its job lends to a step. */
export interface Lent {
  readonly slot: boolean
  readonly token: boolean
}

/** The terms on which a step asks for a slot and tokens. */
export interface Claim {
  readonly lent: Lent
  /** Whether it leaves the reservations of woken jobs alone. */
  readonly respectsReservations: boolean
  /** How long before its token it may start. */
  readonly earlyMs: number
  /** If it is not to start yet, the slots and tokens of this time count too. */
  readonly leadMs: number
  /** The time until the store would take its tokens. */
  readonly lagMs?: number
}

/** What keeps a step from starting. */
export interface Obstacle {
  readonly limit: 'hold' | 'rateLimit' | 'globalConcurrency'
  /** `Infinity` for a slot. */
  readonly waitMs: number
  /** Whether that slot may be freed without notice to this limiter, as by another instance. */
  readonly isUnwatched?: boolean
}

/** Absorbs the rounding of times. */
const tolerance = 1e-9
/** At a high rate, the tokens of this time gather for one pass, if the bucket can hold them. */
const gatherMs = 25

/** What is left of the limits of a group, or of one key in it, while a limiter decides whom to admit. */
export class Budget {
  readonly #limit: KeyLimit
  readonly #heldForMs: number
  /** The slots that all instances are expected to free within the lead. */
  readonly #freedSlots: number
  readonly #isUnwatched: boolean
  #slots: number
  #tokens: number
  readonly #reserved = { slots: 0, tokens: 0 }

  constructor(limit: KeyLimit, { usedSlots, ...counter }: LimitCounter, { running, freed }: SlotForecast) {
    this.#limit = limit
    this.#heldForMs = counter.heldForMs
    this.#slots = (limit.concurrency ?? Infinity) - usedSlots
    this.#freedSlots = running === 0 ? 0 : Math.floor((freed * usedSlots) / running)
    this.#isUnwatched = usedSlots > running
    this.#tokens = tokensOf(counter, limit.rateLimit)
  }

  reserve(cost: number): void {
    this.#reserved.slots += 1
    this.#reserved.tokens += cost
  }

  obstacle({ lent, respectsReservations, earlyMs, leadMs, lagMs = 0 }: Claim): Obstacle | undefined {
    if (this.#heldForMs > 0) return { limit: 'hold', waitMs: Math.ceil(this.#heldForMs) }
    const reserved = respectsReservations ? this.#reserved : { slots: 0, tokens: 0 }
    if (!lent.slot && this.#slots + (leadMs > 0 ? this.#freedSlots : 0) - reserved.slots < 1)
      return { limit: 'globalConcurrency', waitMs: Infinity, isUnwatched: this.#isUnwatched }
    const { rateLimit } = this.#limit
    if (rateLimit === undefined) return undefined
    const perMs = rateLimit.max / rateLimit.perMs
    const needed = lent.token ? leastTokens : Math.max(leastTokens, 1 - earlyMs * perMs)
    const lacking = needed - (leadMs + lagMs) * perMs - (this.#tokens - reserved.tokens + Number(lent.token))
    if (lacking <= tolerance) return undefined
    const gathered = Math.min(gatherMs * perMs, (burstOf(rateLimit) - 1) / 2)
    return { limit: 'rateLimit', waitMs: Math.ceil(Math.max(lacking, gathered) / perMs) }
  }

  /** Takes the slot and the tokens of a step, and returns what the store has to check and charge for it. */
  spend(cost: number, lent: Lent): Charge {
    const charge = {
      ...this.#limit,
      ...(lent.slot && { concurrency: undefined }),
      paidTokens: Number(lent.token),
    }
    if (!lent.slot) this.#slots -= 1
    this.#tokens -= unpaidTokens(cost, charge)
    return charge
  }
}
