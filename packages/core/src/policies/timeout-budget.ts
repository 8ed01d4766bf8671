import { definedOptions } from '../util/options/defined-options.ts'
import { optional, type DefaultedRule, type OptionShape } from '../util/options/option-rules.ts'
import { defaultsOf, resolveGroup } from '../util/options/read-options.ts'
import type { Clock } from '../ports/runtime/clock.ts'
import { categoriesRule } from './categories-rule.ts'
import type { FailureCategory } from './failure.ts'

/**
 * Limits how many messages of an outbox may be dead-lettered because the broker did not respond. When the budget is used up, a
 * relay releases a message without using its last attempt. This keeps an outage from dead-lettering the whole outbox.
 */
export interface TimeoutBudgetOptions {
  /** Failure categories that the budget applies to. @defaultValue TIMEOUT and DEPENDENCY */
  readonly categories?: readonly FailureCategory[]
  /** Interval at which the budget grows by one dead letter, in milliseconds. @defaultValue 5 minutes */
  readonly refillMs?: number
  /** How many more dead letters the budget allows after each success. @defaultValue 1 */
  readonly perSuccess?: number
  /** Maximum and initial size of the budget. @defaultValue 10 */
  readonly max?: number
}

/** A token bucket: each dead letter takes one token. No I/O. */
export interface TimeoutBudget {
  /** Whether a message may become a dead letter after a failure of this category. Takes a token if that needs one. */
  allowsFailure(category: FailureCategory): boolean
  /** Records a successful message, which adds tokens. */
  succeeded(): void
}

/**
 * Creates a budget of `max` tokens. It starts full, so with the defaults, an outage that makes all messages time out causes 10
 * dead letters, and then one more every 5 minutes.
 */
export function createTimeoutBudget(
  options: Required<TimeoutBudgetOptions>,
  clock: Pick<Clock, 'monotonic'>,
): TimeoutBudget {
  let tokens = options.max
  let since = clock.monotonic()
  const refill = (): void => {
    const now = clock.monotonic()
    const gained = Math.floor((now - since) / options.refillMs)
    if (gained <= 0) return
    tokens = Math.min(options.max, tokens + gained)
    since += gained * options.refillMs
  }
  return {
    allowsFailure(category) {
      if (!options.categories.includes(category)) return true
      refill()
      if (tokens < 1) return false
      tokens -= 1
      return true
    },
    succeeded() {
      refill()
      tokens = Math.min(options.max, tokens + options.perSuccess)
    },
  }
}

const shape: OptionShape<TimeoutBudgetOptions> = {
  categories: categoriesRule(['TIMEOUT', 'DEPENDENCY']),
  refillMs: optional.duration(5 * 60_000, { min: 1 }),
  perSuccess: optional.integer(1, { max: 1000 }),
  max: optional.integer(10, { min: 1, max: 1_000_000 }),
}

/** Fills in the defaults; undefined if the budget is disabled. */
export function resolveTimeoutBudget(
  given: TimeoutBudgetOptions | false | undefined,
): Required<TimeoutBudgetOptions> | undefined {
  if (given === false) return undefined
  return { ...defaultsOf(shape), ...definedOptions(given ?? {}) } as Required<TimeoutBudgetOptions>
}

/** The rule of a `timeoutBudget` option. */
export const timeoutBudgetRule: DefaultedRule = optional.checked(
  optional.any(undefined),
  (checks, name, given: unknown) => {
    if (given === false) return
    if (typeof given === 'object')
      checks.faults.push(...resolveGroup(`${name}.`, definedOptions(given ?? {}), shape).faults)
    else checks.faults.push(`expected ${name} to be an object or false, found ${typeof given}`)
  },
)
