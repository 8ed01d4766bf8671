/*
 * Makes the messages and the steps of one group take turns. Otherwise the side that frees a slot would always take it again, and
 * the limiter, which chooses a step shortly before its token, would get every token.
 */
import type { Clock } from '@litebus/core'
import { withTimeoutOr, type LeaseBatch } from '@litebus/core/adapter'
import type { LimitedProcessor } from '@litebus/processing/internal'

/** A processor that waits for a limit polls more often than this. After that time, it is busy or paused instead. */
const waitingMs = 3000
/** How long the limiter waits for the lease call of the messages. */
const longestTurnMs = 100

export class MessageTurns {
  readonly #processor: LimitedProcessor
  readonly #clock: Clock
  #waitingUntil = -Infinity
  #nextLease: PromiseWithResolvers<void> | undefined
  /** Whether steps have been served since the last message was leased. */
  isDue = false

  constructor(processor: LimitedProcessor, clock: Clock) {
    this.#processor = processor
    this.#clock = clock
  }

  /** Whether messages wait for the limits. */
  get areWaiting(): boolean {
    return this.#clock.monotonic() < this.#waitingUntil
  }

  /** Whether the next slot or token is theirs. */
  get goesFirst(): boolean {
    return this.isDue && this.areWaiting
  }

  leased({ envelopes, more, limitedBy, hasLimitedTenants }: LeaseBatch): void {
    const isWaiting = more || limitedBy !== undefined || hasLimitedTenants === true
    this.#waitingUntil = isWaiting ? this.#clock.monotonic() + waitingMs : -Infinity
    if (envelopes.length > 0) this.isDue = false
    this.#nextLease?.resolve()
    this.#nextLease = undefined
  }

  /** Lets the processor make one lease call, if its messages go first. */
  async letLease(): Promise<void> {
    if (!this.goesFirst || !this.#processor.poll()) return
    this.#nextLease ??= Promise.withResolvers()
    await withTimeoutOr(this.#nextLease.promise, { clock: this.#clock, limitMs: longestTurnMs }, undefined)
  }
}
