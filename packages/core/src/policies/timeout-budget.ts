import { definedOptions } from '../options/defined-options.ts'
import { type OptionChecks } from '../options/option-checks.ts'
import { defaultsOf, optional, resolveGroup, type OptionShape } from '../options/read-options.ts'
import type { Clock } from '../ports/clock.ts'
import { failureCategories, type FailureCategory } from './failure.ts'

/**
 * How many messages may be parked because something that the handler depends on did not answer. When none is left, a
 * consumer holds what it has and stands still, and a processor gives the last attempt back: an outage must not pour a
 * source into its dead letters.
 */
export interface TimeoutBudgetOptions {
  /** Categories that it is for. @defaultValue TIMEOUT and DEPENDENCY */
  readonly categories?: readonly FailureCategory[]
  /** One message may be parked each time this has passed, in milliseconds. @defaultValue 5 minutes */
  readonly refillMs?: number
  /** Messages that may be parked for each one that succeeds. @defaultValue 1 */
  readonly perSuccess?: number
  /** Most that are saved up, and what it begins with. @defaultValue 10 */
  readonly max?: number
}

/** Parking by tokens. No I/O. */
export interface TimeoutBudget {
  /** Whether a failure of this category needs a token. */
  applies(category: FailureCategory): boolean
  /** Takes a token, if there is one. */
  take(): boolean
  /** A message was handled with success. */
  succeeded(): void
  /** Milliseconds until there is a token, 0 when there is one now. */
  untilToken(): number
}

/** Starts full: a few messages that never succeed stop nobody, and an outage parks no more than `max`. */
export function createTimeoutBudget(
  options: Required<TimeoutBudgetOptions>,
  clock: Pick<Clock, 'monotonic'>,
): TimeoutBudget {
  const categories = new Set(options.categories)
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
    applies: (category) => categories.has(category),
    take() {
      refill()
      if (tokens < 1) return false
      tokens -= 1
      return true
    },
    succeeded() {
      refill()
      tokens = Math.min(options.max, tokens + options.perSuccess)
    },
    untilToken() {
      refill()
      return tokens >= 1 ? 0 : since + options.refillMs - clock.monotonic()
    },
  }
}

const shape: OptionShape<TimeoutBudgetOptions> = {
  categories: optional.kind('list?', Object.freeze(['TIMEOUT', 'DEPENDENCY'])),
  refillMs: optional.duration(5 * 60_000, { min: 1 }),
  perSuccess: optional.integer(1, { max: 1000 }),
  max: optional.integer(10, { min: 1, max: 1_000_000 }),
}

/** The defaults, or nothing where it is switched off. */
export function resolveTimeoutBudget(
  given: TimeoutBudgetOptions | false | undefined,
): Required<TimeoutBudgetOptions> | undefined {
  if (given === false) return undefined
  return { ...defaultsOf(shape), ...definedOptions(given ?? {}) } as Required<TimeoutBudgetOptions>
}

/** Names every fault. */
export function checkTimeoutBudget(
  checks: OptionChecks,
  budget: Required<TimeoutBudgetOptions> | undefined,
): void {
  if (budget === undefined) return
  checks.faults.push(...resolveGroup('timeoutBudget.', budget, shape).faults)
  const categories: readonly FailureCategory[] = Array.isArray(budget.categories) ? budget.categories : []
  for (const category of categories) {
    checks.that(
      failureCategories.includes(category),
      `expected timeoutBudget.categories of the twelve categories, found ${category}`,
    )
  }
}
