import { definedOptions } from '../util/options/defined-options.ts'
import { optional, type DefaultedRule, type OptionShape } from '../util/options/option-rules.ts'
import { defaultsOf, resolveGroup } from '../util/options/read-options.ts'
import type { Clock } from '../ports/clock.ts'
import { categoriesRule } from './categories-rule.ts'
import type { FailureCategory } from './failure.ts'

/**
 * Limits how many messages may be dead-lettered because a dependency of the handler did not respond. When the budget is
 * used up, a consumer holds its deliveries and waits, and a processor releases the message without using its last
 * attempt. This keeps an outage from dead-lettering a whole queue.
 *
 * In an inbox, each handler and each step of a workflow has its own budget. The handlers of a consumer share one.
 */
export interface TimeoutBudgetOptions {
  /** Failure categories that the budget applies to. @defaultValue TIMEOUT and DEPENDENCY */
  readonly categories?: readonly FailureCategory[]
  /** Interval at which the budget grows by one dead letter, in milliseconds. @defaultValue 5 minutes */
  readonly refillMs?: number
  /**
   * How many more dead letters the budget allows after each success of its handler or step. In an inbox, this does not apply
   * to the throttling of an HTTP API, because a rate limit always lets some calls succeed.
   *
   * @defaultValue 1
   */
  readonly perSuccess?: number
  /** Maximum and initial size of the budget. @defaultValue 10 */
  readonly max?: number
}

/** A token bucket: each dead letter takes one token. No I/O. */
export interface TimeoutBudget {
  /** Whether a failure of this category needs a token. */
  applies(category: FailureCategory): boolean
  /** Takes a token, if there is one. A throttled call gets only as many as if no message had succeeded. */
  take(isThrottled?: boolean): boolean
  /** Records a successful message, which adds tokens. */
  succeeded(): void
  /** Milliseconds until there is a token, 0 when there is one now. */
  untilToken(): number
}

/**
 * Creates a budget of `max` tokens. A message that keeps timing out needs a token to become a dead letter. The budget
 * starts full, so the first few such messages need not wait. With the defaults, an outage that makes all messages time
 * out causes 10 dead letters, and then one more every 5 minutes.
 */
export function createTimeoutBudget(
  options: Required<TimeoutBudgetOptions>,
  clock: Pick<Clock, 'monotonic'>,
): TimeoutBudget {
  return createBucket(options, clock)
}

type Bucket = TimeoutBudget & { isFull(): boolean }

/**
 * Successes show that an outage is over, but not that throttling is. So a throttled call needs a second token, from a
 * bucket that only time refills.
 */
function createBucket(options: Required<TimeoutBudgetOptions>, clock: Pick<Clock, 'monotonic'>): Bucket {
  const ofAll = createTokens(options, clock)
  const ofThrottled = createTokens(options, clock)
  return {
    ...ofAll,
    take: (isThrottled = false) =>
      ofAll.untilToken() === 0 && (!isThrottled || ofThrottled.take()) && ofAll.take(),
    isFull: () => ofAll.isFull() && ofThrottled.isFull(),
  }
}

function createTokens(options: Required<TimeoutBudgetOptions>, clock: Pick<Clock, 'monotonic'>): Bucket {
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
    isFull() {
      refill()
      return tokens >= options.max
    },
  }
}

/** One budget per handler and step, since the success of one handler says nothing about the dependency of another. */
export interface TimeoutBudgets {
  /**
   * Whether a message or step is allowed to fail permanently now. If the budget covers this category of failure, such
   * as timeouts, each permanent failure uses one token, and the result is false when none is left.
   */
  allowsFailure(category: FailureCategory, contract: string, step?: string, isThrottled?: boolean): boolean
  /** Adds tokens to the budget of this handler or step. */
  succeeded(contract: string, step?: string): void
}

/**
 * The maximum number of steps per contract that get a budget of their own. A limit is needed because the name of a
 * step can contain an id, so the number of names is unbounded. All further steps share one budget. That shared
 * budget is refilled only as time passes, and not when a step succeeds.
 */
const maxStepBudgets = 10
const [ofHandler, ofFurtherSteps] = [Symbol('handler'), Symbol('further steps')]

/** Creates the budgets of one processor. To save memory, budgets that are full again are dropped. */
export function createTimeoutBudgets(
  options: Required<TimeoutBudgetOptions>,
  clock: Pick<Clock, 'monotonic'>,
): TimeoutBudgets {
  const byContract = new Map<string, Map<string | symbol, Bucket>>()
  return {
    allowsFailure(category, contract, step, isThrottled) {
      if (!options.categories.includes(category)) return true
      const kept = new Map([...(byContract.get(contract) ?? [])].filter(([, bucket]) => !bucket.isFull()))
      const key =
        step === undefined ? ofHandler : kept.has(step) || kept.size < maxStepBudgets ? step : ofFurtherSteps
      const bucket = kept.get(key) ?? createBucket(options, clock)
      byContract.set(contract, kept.set(key, bucket))
      return bucket.take(isThrottled)
    },
    succeeded: (contract, step) =>
      byContract
        .get(contract)
        ?.get(step ?? ofHandler)
        ?.succeeded(),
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
