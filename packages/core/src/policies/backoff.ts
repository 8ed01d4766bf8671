import { definedOptions } from '../util/options/defined-options.ts'
import { optional, type DefaultedRule, type OptionShape } from '../util/options/option-rules.ts'
import { defaultsOf, optionFaults, rangeFaults } from '../util/options/read-options.ts'
import { clampTimerMs } from '../util/time/system-clock.ts'

/** How long to wait before the next attempt. */
export interface BackoffOptions {
  /** `exponential` grows with the attempt, `fixed` is always the initial delay. @defaultValue 'exponential' */
  readonly kind?: 'exponential' | 'fixed'
  /** Delay after the first failure, in milliseconds. @defaultValue 1000 */
  readonly initialDelayMs?: number
  /** Factor from one attempt to the next. @defaultValue 2 */
  readonly multiplier?: number
  /**
   * Longest delay before jitter, in milliseconds. It also limits the wait for a `Retry-After`. If you set it, it applies to the slow
   * attempts of an outage too.
   * @defaultValue 300 000, or 16 times `initialDelayMs` if that is more
   */
  readonly maxDelayMs?: number
  /**
   * Randomizes each delay. `full` picks a value between 0 and the delay, `equal` a value between half the delay and the
   * delay, and `none` keeps the delay.
   * @defaultValue 'full', but never below an `initialDelayMs` that you have set, or that of a `fixed` backoff
   */
  readonly jitter?: 'full' | 'equal' | 'none'
}

const backoffShape: OptionShape<BackoffOptions> = {
  kind: optional.oneOf('exponential', ['exponential', 'fixed']),
  initialDelayMs: optional.finite(1000, 0),
  multiplier: optional.finite(2, 1),
  maxDelayMs: optional.finite(300_000, 0),
  jitter: optional.oneOf('full', ['full', 'equal', 'none']),
}

/** Defaults of `BackoffOptions`. */
export const backoffDefaults = defaultsOf(backoffShape) as Required<BackoffOptions>

/** The default of `maxDelayMs` leaves any initial delay room to double four times. */
const leastGrowth = 16

/** The longest delay that a backoff allows, in milliseconds. */
export function longestDelayMs(options: BackoffOptions): number {
  const { kind, multiplier, initialDelayMs = backoffDefaults.initialDelayMs } = options
  const { maxDelayMs = Math.max(backoffDefaults.maxDelayMs, leastGrowth * initialDelayMs) } = options
  return kind === 'fixed' || multiplier === 1 ? Math.min(initialDelayMs, maxDelayMs) : maxDelayMs
}

/**
 * Delay in milliseconds after the failed `attempt` (1-based): `min(maxDelay, initialDelay × multiplier^(attempt−1))`,
 * then jitter. Always finite, at least 0, and short enough for a timer.
 *
 * @param random - uniform in [0, 1).
 */
export function backoffDelayMs(attempt: number, options: BackoffOptions, random: () => number): number {
  const { kind, initialDelayMs, multiplier } = { ...backoffDefaults, ...definedOptions(options) }
  const { jitter } = options
  const factor = kind === 'fixed' ? 1 : multiplier ** Math.max(0, attempt - 1)
  // 0 × Infinity is NaN, and a timer of NaN fires at once: an initial delay of 0 stays 0 however large the factor.
  const grown = initialDelayMs === 0 ? 0 : initialDelayMs * factor
  const delay = clampTimerMs(Math.min(longestDelayMs(options), grown))
  if (jitter === 'none') return delay
  const keepsInitial = jitter === undefined && (kind === 'fixed' || options.initialDelayMs !== undefined)
  const least =
    jitter === 'equal' ? delay / 2 : keepsInitial ? Math.min(clampTimerMs(initialDelayMs), delay) : 0
  return least + random() * (delay - least)
}

/** Lists every fault of backoff options; `name` is their path in the options. */
function backoffFaults(name: string, options: BackoffOptions): string[] {
  const faults = optionFaults(`${name}.`, options, { shape: backoffShape })
  return faults.length > 0 ? faults : rangeFaults(`${name}.`, definedOptions(options), backoffShape)
}

/** Default backoff between attempts to reconnect to a broker. */
export const reconnectDefaults: Required<Omit<BackoffOptions, 'kind'>> = Object.freeze({
  initialDelayMs: 100,
  multiplier: 2,
  maxDelayMs: 30_000,
  jitter: 'full',
})

/** Completes a `reconnect` option with {@link reconnectDefaults}, except where they would contradict it. */
export function resolveReconnect(given: BackoffOptions): BackoffOptions & typeof reconnectDefaults {
  return {
    ...reconnectDefaults,
    maxDelayMs: Math.max(reconnectDefaults.maxDelayMs, given.initialDelayMs ?? 0),
    ...(given.kind === 'fixed' && { jitter: 'none' }),
    ...definedOptions(given),
  }
}

/** The rule of an option that holds `BackoffOptions`, with its default. */
export function backoffRule(value: BackoffOptions = {}): DefaultedRule {
  return optional.checked(
    optional.kind('object?', Object.freeze(value)),
    (checks, name, given: BackoffOptions) => checks.faults.push(...backoffFaults(name, given)),
  )
}
