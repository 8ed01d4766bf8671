import type { BackoffOptions } from '@litebus/core'
import { defaultsOf, optional, withDefaults, type OptionShape } from '@litebus/core/adapter'

/** When the circuit breaker stops publishing to a failing destination, and for how long. */
export interface CircuitBreakerOptions {
  /** Number of consecutive broker failures that opens a destination's circuit. @defaultValue 5 */
  readonly failureThreshold?: number
  /** Delay before the first probe, in milliseconds. @defaultValue 500 */
  readonly initialDelayMs?: number
  /** Maximum delay between probes, in milliseconds. The delay doubles after each failed probe. @defaultValue 15 000, at least `initialDelayMs` */
  readonly maxDelayMs?: number
}

/** Options with their defaults filled in. */
export interface ResolvedBreakerOptions {
  /** Number of consecutive failures that opens the circuit. */
  readonly failureThreshold: number
  /** Backoff before probes, and before a failed message is retried. */
  readonly waits: BackoffOptions
}

/** Validation rules for a circuit breaker. */
export const breakerShape: OptionShape<CircuitBreakerOptions> = {
  failureThreshold: optional.integer(5, { min: 1, max: 1_000_000 }),
  initialDelayMs: optional.duration(500, { min: 1 }),
  maxDelayMs: optional.finite(15_000, 0),
}

/** Defaults of {@link CircuitBreakerOptions}. */
const breakerDefaults = defaultsOf(breakerShape) as Required<CircuitBreakerOptions>

/** Fills in the defaults. */
export function resolveBreakerOptions(given: CircuitBreakerOptions = {}): ResolvedBreakerOptions {
  const { failureThreshold, initialDelayMs } = withDefaults(given, breakerShape)
  const { maxDelayMs = Math.max(breakerDefaults.maxDelayMs, initialDelayMs) } = given
  // Equal jitter: the random half keeps processes from probing at the same time, and the fixed half guarantees a
  // minimum delay.
  const waits = { initialDelayMs, multiplier: 2, maxDelayMs, jitter: 'equal' } as const
  return { failureThreshold, waits }
}
