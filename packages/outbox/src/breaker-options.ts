import type { BackoffOptions } from '@litebus/core'
import { backoffFaults, defaultsOf, optional, resolveGroup, type OptionShape } from '@litebus/core/adapter'

/** When messages are kept away from a destination that fails, and for how long. */
export interface CircuitBreakerOptions {
  /** Failures of the broker in a row after which a destination is left alone. @defaultValue 5 */
  readonly failureThreshold?: number
  /** Milliseconds before the first probe. @defaultValue 500 */
  readonly initialDelayMs?: number
  /** Most milliseconds between two probes; the time doubles with each probe that fails. @defaultValue 15 000 */
  readonly maxDelayMs?: number
}

/** Options with their defaults filled in. */
export interface ResolvedBreakerOptions {
  /** Failures in a row that break it. */
  readonly failureThreshold: number
  /** Waits before probes, and before a message that met a failure is tried again. */
  readonly waits: BackoffOptions
}

const shape: OptionShape<CircuitBreakerOptions> = {
  failureThreshold: optional.integer(5, { min: 1, max: 1_000_000 }),
  initialDelayMs: optional.duration(500, { min: 1 }),
  maxDelayMs: optional.any(15_000),
}

/** Defaults of {@link CircuitBreakerOptions}. */
export const breakerDefaults = defaultsOf(shape) as Required<CircuitBreakerOptions>

/** Fills in the defaults; every fault is named, none is thrown. */
export function resolveBreakerOptions(
  given: CircuitBreakerOptions = {},
): ResolvedBreakerOptions & { readonly faults: readonly string[] } {
  const { options, faults } = resolveGroup('circuitBreaker.', given, shape)
  const { failureThreshold, initialDelayMs, maxDelayMs } = options
  // Half of the wait is random, so that many processes do not probe at once, and half is not, so that none probes hot.
  const waits = { initialDelayMs, multiplier: 2, maxDelayMs, jitter: 'equal' } as const
  return { failureThreshold, waits, faults: [...faults, ...backoffFaults('circuitBreaker', waits)] }
}
