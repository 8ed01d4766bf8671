/* Makes the attempts of a step take their tokens from the rate limit of a group. `features/rates/bucket.ts` has the rules. */
import type { Clock, HandlerContext } from '@litebus/core'
import { sleep, type RetryResult } from '@litebus/core/adapter'
import { invalidStep, RunEnd } from '../run/run-end.ts'
import type { StepOptions } from '../definition/workflow-types.ts'
import { isAborted, type Call } from './call.ts'

/** The rate limits of a bus. Except in `find`, a group has its stored name. */
export interface GroupRates {
  find(label: string): string | undefined
  isLimited(group: string): boolean
  take(
    group: string,
    claim: { readonly cost: number; readonly standing: 'new' | 'hasTurn' | 'hasLingered' | 'paid' },
  ): Promise<{ readonly waitMs: number; readonly isTurn: boolean } | undefined>
  hold(group: string | undefined, result: RetryResult): Promise<RetryResult>
}

/** What each attempt of a step takes. */
export interface StepLimit {
  readonly group: string
  readonly cost: number
}

interface LimitParts {
  readonly rates: GroupRates
  /** The group of the workflow. */
  readonly group: string
  readonly clock: Clock
  readonly context: Pick<HandlerContext, 'stopping'>
  /** Aborts when the run has to end. */
  readonly signal: AbortSignal
  readonly reach: <T>(call: T) => Promise<Awaited<T>>
}

/** The limits of the steps in one run. */
export class StepLimits {
  readonly #parts: LimitParts
  /** The lease of a limited group has taken a token. An attempt may use it, unless another attempt has ended since. */
  #isPaid = true

  constructor(parts: LimitParts) {
    this.#parts = parts
  }

  /** Returns undefined for a step without a limit. */
  limitOf(step: string, { rateLimitOf, cost }: StepOptions): StepLimit | undefined {
    const { rates, group: own } = this.#parts
    if (cost !== undefined && !(Number.isFinite(cost) && cost > 0))
      throw invalidStep(`expected a positive number as the cost of the step "${step}", found another value`)
    if (rateLimitOf === false) return undefined
    if (rateLimitOf === undefined) {
      if (rates.isLimited(own)) return { group: own, cost: cost ?? 1 }
      if (cost === undefined) return undefined
      throw invalidStep(
        `expected a rate limit for the cost of the step "${step}", found none; name a group with a rateLimit in rateLimitOf`,
      )
    }
    const group = typeof rateLimitOf === 'string' ? rates.find(rateLimitOf) : undefined
    if (group !== undefined) return { group, cost: cost ?? 1 }
    throw invalidStep(
      `expected a group with a rateLimit in rateLimitOf of the step "${step}", found ${typeof rateLimitOf === 'string' ? rateLimitOf : typeof rateLimitOf}; add it to the option groups, with stepsOnly: true if it has no handlers`,
    )
  }

  /** Takes the tokens of an attempt, or returns the milliseconds until its turn. For an aborted call, the result is 0. */
  async take({ group, cost }: StepLimit, hasTurn: boolean, call: Call): Promise<number | undefined> {
    const { rates, clock, context, signal, reach } = this.#parts
    const isPaid = this.#isPaid && group === this.#parts.group
    if (isPaid) this.#isPaid = false
    if (isPaid && cost <= 1) return undefined
    const waiting = hasTurn ? 'hasTurn' : 'new'
    const refusal = await reach(rates.take(group, { cost, standing: isPaid ? 'paid' : waiting }))
    if (refusal?.isTurn !== false) return refusal?.waitMs
    await sleep(clock, refusal.waitMs, AbortSignal.any([signal, context.stopping, ...call.abortedBy]))
    if (signal.aborted || context.stopping.aborted) throw RunEnd.postponed(0)
    return isAborted(call) ? 0 : (await reach(rates.take(group, { cost, standing: 'hasLingered' })))?.waitMs
  }

  /** Records that an attempt has ended. */
  afterAttempt(): void {
    this.#isPaid = false
  }

  /** Stores the hold that a result of `postpone` asks for, and returns the result that applies. */
  hold(limit: StepLimit | undefined, result: RetryResult): Promise<RetryResult> {
    return this.#parts.rates.hold(limit?.group, result)
  }
}
