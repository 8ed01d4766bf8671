import type { BackoffOptions, StoredMessage } from '@litebus/core'
import { definedOptions } from '@litebus/core/adapter'
import type { Dispatcher, DispatchOverride } from './dispatcher.ts'
import type { SettlementPolicy } from './settle/retry-policy.ts'

/** The attempts, backoff and timeout that apply to a message. */
export interface DispatchPolicy extends SettlementPolicy {
  readonly executionBudgetMs: number
  /** The options that the handler itself has set. */
  readonly override?: DispatchOverride
}

/** The options of a processor, combined with the overrides of its dispatcher. */
export interface DispatchPolicies {
  readonly of: (message: StoredMessage) => DispatchPolicy
  /** The highest `maxAttempts`. The store applies only this one to lost leases. */
  readonly mostAttempts: number
  /**
   * Whether an ordinary batch can hold the last attempt of a message that has never run. With more attempts, lost leases
   * make it a suspect first, and suspects are leased singly.
   */
  readonly forbidsPrefetch: boolean
  /** The lowest `executionBudgetMs`. */
  readonly shortestBudgetMs: number
}

/** Resolves each override once. */
export function createDispatchPolicies(base: DispatchPolicy, { overrides }: Dispatcher): DispatchPolicies {
  const resolved = new Map<DispatchOverride | undefined, DispatchPolicy>()
  for (const override of overrides?.all ?? []) {
    const { maxAttempts = base.maxAttempts, backoff = {}, timeoutMs = base.executionBudgetMs } = override
    resolved.set(override, {
      ...base,
      maxAttempts,
      override,
      backoff: mergeBackoff(base.backoff, backoff),
      executionBudgetMs: timeoutMs,
    })
  }
  const all = [base, ...resolved.values()]
  const mostAttempts = Math.max(...all.map(({ maxAttempts }) => maxAttempts))
  const lossesOfSuspect = mostAttempts <= 2 ? 1 : 2
  return {
    of: resolved.size === 0 ? () => base : (message) => resolved.get(overrides?.of(message)) ?? base,
    mostAttempts,
    forbidsPrefetch: all.some(({ maxAttempts }) => maxAttempts <= lossesOfSuspect),
    shortestBudgetMs: Math.min(...all.map(({ executionBudgetMs }) => executionBudgetMs)),
  }
}

/** A handler does not inherit a `maxDelayMs` that would shorten its own initial delay. */
export function mergeBackoff(inherited: BackoffOptions, own: BackoffOptions): BackoffOptions {
  const { maxDelayMs = Infinity, ...uncapped } = inherited
  return { ...((own.initialDelayMs ?? 0) > maxDelayMs ? uncapped : inherited), ...definedOptions(own) }
}
