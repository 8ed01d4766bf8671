import { definedOptions } from '../options/defined-options.ts'
import {
  defaultsOf,
  optional,
  optionFaults,
  type DefaultedRule,
  type OptionShape,
} from '../options/read-options.ts'
import { clampTimerMs } from '../time/timer-limits.ts'

/** How long to wait before the next attempt. */
export interface BackoffOptions {
  /** `exponential` grows with the attempt, `fixed` is always the initial delay. @defaultValue 'exponential' */
  readonly kind?: 'exponential' | 'fixed'
  /** Delay after the first failure, in milliseconds. @defaultValue 1000 */
  readonly initialDelayMs?: number
  /** Factor from one attempt to the next. @defaultValue 2 */
  readonly multiplier?: number
  /** Longest delay before jitter, in milliseconds. @defaultValue 300 000 */
  readonly maxDelayMs?: number
  /** `full`: uniform in [0, delay]; `equal`: uniform in [delay / 2, delay]; `none`. @defaultValue 'full' */
  readonly jitter?: 'full' | 'equal' | 'none'
}

const backoffShape = {
  kind: optional.any('exponential'),
  initialDelayMs: { ...optional.any(1000), min: 0 },
  multiplier: { ...optional.any(2), min: 1 },
  maxDelayMs: { ...optional.any(300_000), min: 0 },
  jitter: optional.any('full'),
} satisfies OptionShape<BackoffOptions>

/** Defaults of `BackoffOptions`. */
export const backoffDefaults = defaultsOf(backoffShape) as Required<BackoffOptions>

/**
 * Delay in milliseconds after the failed `attempt` (1-based): `min(maxDelay, initialDelay × multiplier^(attempt−1))`,
 * then jitter. Always finite, at least 0, and short enough for a timer.
 *
 * @param random - uniform in [0, 1).
 */
export function backoffDelayMs(attempt: number, options: BackoffOptions, random: () => number): number {
  const { kind, initialDelayMs, multiplier, maxDelayMs, jitter } = {
    ...backoffDefaults,
    ...definedOptions(options),
  }
  const factor = kind === 'fixed' ? 1 : multiplier ** Math.max(0, attempt - 1)
  // 0 × Infinity is NaN, and a timer of NaN fires at once: an initial delay of 0 stays 0 however large the factor.
  const grown = initialDelayMs === 0 ? 0 : initialDelayMs * factor
  const delay = clampTimerMs(Math.min(maxDelayMs, grown))
  if (jitter === 'none') return delay
  return jitter === 'equal' ? delay / 2 + (random() * delay) / 2 : random() * delay
}

/** Lists every fault of backoff options; `name` is their path in the options. */
export function backoffFaults(name: string, options: BackoffOptions): string[] {
  const faults = optionFaults(`${name}.`, options, { shape: backoffShape })
  if (faults.length > 0) return faults
  const resolved = { ...backoffDefaults, ...definedOptions(options) }
  for (const [field, { min }] of Object.entries<DefaultedRule>(backoffShape)) {
    const value = Reflect.get(resolved, field) as number
    if (min === undefined || (Number.isFinite(value) && value >= min)) continue
    faults.push(
      `expected ${name}.${field} to be a finite number of at least ${String(min)}, found ${String(value)}`,
    )
  }
  const { kind, jitter } = resolved
  if (!['exponential', 'fixed'].includes(kind)) {
    faults.push(`expected ${name}.kind to be 'exponential' or 'fixed', found ${kind}`)
  }
  if (!['full', 'equal', 'none'].includes(jitter)) {
    faults.push(`expected ${name}.jitter to be 'full', 'equal' or 'none', found ${jitter}`)
  }
  return faults
}
