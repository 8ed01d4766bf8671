/* Makes the attempts of a step wait for the limits of a group. `features/limits/limiter.ts` explains how. */
import { reject, type Clock, type StoredMessage } from '@litebus/core'
import type { Lease, RejectResult, RetryResult } from '@litebus/core/adapter'
import { isStorableText, limitKeyOf, storeLimits } from '@litebus/core/internal'
import {
  isAdmittedByLease,
  type Ask,
  type GroupLimits,
  type HoldTarget,
  type Loan,
} from '../../step-limiter.ts'
import { invalidStep, RunEnd } from '../engine/run-end.ts'
import type { StepOptions } from '../definition/workflow-types.ts'
import type { NewStep } from '../log/step-log.ts'
import { isAborted, rejectionOf, type Call } from '../engine/call.ts'

/** A waiting job runs again after this time, even if nobody wakes it, as after its group has lost its limits. */
const recheckMs = 3_600_000

/** What each attempt of a step takes. */
export interface StepLimit extends HoldTarget {
  readonly cost: number
}

interface LimitParts {
  readonly limits: GroupLimits
  readonly lease: Lease
  /** The group of the workflow. */
  readonly group: string
  readonly message: Pick<StoredMessage, 'tenantId' | 'limitKey' | 'priority'>
  readonly clock: Clock
  readonly isInterrupted: () => boolean
  readonly reach: <T>(call: T) => Promise<Awaited<T>>
}

/** The limits of the steps in one run. */
export class StepLimits {
  readonly #parts: LimitParts
  /** The steps that have been refused and have not started since, by their names. */
  readonly #waiting = new Map<
    string,
    { readonly group: string; readonly ask: Ask; readonly startedAt: number }
  >()
  #loan: Loan | undefined
  #hasAttempted = false
  #asks = 0

  constructor(parts: LimitParts) {
    this.#parts = parts
  }

  /** Returns undefined for a step without a limit. */
  limitOf(step: string, { limitsOf, limitKey, cost }: StepOptions): StepLimit | undefined {
    const { limits, group: own, message } = this.#parts
    if (cost !== undefined && !(Number.isFinite(cost) && cost > 0))
      throw invalidStep(`expected a positive number as the cost of the step "${step}", found another value`)
    if (limitKey !== undefined && !isLimitKey(limitKey))
      throw invalidStep(
        `expected 1 to ${String(storeLimits.limitKeyLength)} characters without NUL as the limitKey of the step "${step}", found another value`,
      )
    if (limitsOf === false) return undefined
    const terms = { key: limitKey ?? limitKeyOf(message), cost: cost ?? 1 }
    if (limitsOf === undefined) {
      const needsOwn = limitKey !== undefined || cost !== undefined
      if (limits.has(own, 'rateLimit') || (needsOwn && limits.has(own, 'tenantLimits')))
        return { group: own, ...terms }
      if (!needsOwn) return undefined
      throw invalidStep(
        cost === undefined
          ? `expected tenantLimits for the limitKey of the step "${step}", found none; name a group with tenantLimits in limitsOf`
          : `expected a rate limit for the cost of the step "${step}", found none; name a group with a rateLimit in limitsOf`,
      )
    }
    const group = typeof limitsOf === 'string' ? limits.find(limitsOf) : undefined
    if (group !== undefined) return { group, ...terms }
    throw invalidStep(
      `expected a group with a limit in limitsOf of the step "${step}", found ${typeof limitsOf === 'string' ? limitsOf : typeof limitsOf}; add it to the option groups, with stepsOnly: true if it has no handlers`,
    )
  }

  /** The result of a step that costs more than its group allows in a whole period. Running it would stop all other steps. */
  async refusalOf({ group, cost }: StepLimit): Promise<RejectResult | undefined> {
    const { limits, reach } = this.#parts
    const max = cost > 1 ? await reach(limits.limiterOf(group).maxCost()) : 1
    if (cost <= max) return undefined
    return reject({
      code: 'COST_ABOVE_LIMIT',
      reason: `expected a cost of at most ${String(max)}, the max of the rateLimit of the group ${group}, found ${String(cost)}; divide the work among several steps, or raise max and perMs together`,
    })
  }

  /** Resolves with the slots of an attempt when it may start. The run ends first if nothing else keeps it alive. */
  async admit({ group, key, cost }: StepLimit, step: NewStep, call: Call): Promise<AsyncDisposable> {
    const { limits, lease, message, clock, reach, isInterrupted } = this.#parts
    const limiter = limits.limiterOf(group)
    const loan =
      group === this.#parts.group
        ? (this.#loan ??= {
            key: limiter.keyOf(limitKeyOf(message)),
            hasSlot: true,
            hasToken: !this.#hasAttempted,
          })
        : undefined
    const { priority = 'normal' } = message
    const ask = {
      lease,
      step: step.name,
      key: limiter.keyOf(key),
      cost,
      position: this.#asks++,
      priority,
      loan,
      mayStay: () => !isInterrupted() && !isAborted(call),
    }
    try {
      for (;;) {
        const answer = await reach(limiter.ask(ask))
        if (answer === 'leaseLost') throw RunEnd.postponed(0)
        if (answer !== 'refused' && !isAborted(call)) return answer
        if (answer !== 'refused') await answer[Symbol.asyncDispose]().then(() => rejectionOf(call))
        this.#waiting.set(step.name, { group, ask, startedAt: step.startedAt })
        await call.waitFor({
          dueAt: clock.now() + recheckMs,
          isRetry: true,
          keepsTurn: isAdmittedByLease(ask),
          onWait: limiter.watch.bind(limiter, ask),
        })
      }
    } finally {
      limiter.unwatch(ask)
      this.#waiting.delete(step.name)
    }
  }

  /** When a step that waits for a limit began. Undefined for any other step. */
  waitingSince(step: string): number | undefined {
    return this.#waiting.get(step)?.startedAt
  }

  /** Deletes the ticket that an aborted step may have from this run or an earlier one. */
  async forget(step: string, { limitsOf, limitKey }: StepOptions): Promise<void> {
    const { limits, lease, reach } = this.#parts
    if (typeof limitsOf === 'string' || limitKey !== undefined) await reach(limits.drop(lease, step))
  }

  /** Records that an attempt has ended. */
  afterAttempt(): void {
    this.#hasAttempted = true
    if (this.#loan !== undefined) this.#loan.hasToken = false
  }

  /** Stores the hold that a result of `postpone` asks for, and returns the result that applies. */
  hold(target: HoldTarget | undefined, result: RetryResult): Promise<RetryResult> {
    const { limits, group, message } = this.#parts
    return limits.hold(target ?? { group, key: limitKeyOf(message) }, result)
  }

  /** To be called at the end of the run, when its waits are abandoned. */
  close(): void {
    for (const { group, ask } of this.#waiting.values()) this.#parts.limits.limiterOf(group).unwatch(ask)
  }
}

function isLimitKey(key: unknown): boolean {
  return (
    typeof key === 'string' && key !== '' && key.length <= storeLimits.limitKeyLength && isStorableText(key)
  )
}
