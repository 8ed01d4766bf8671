import { ArgumentError, type Visibility } from '@litebus/core'
import type { TimerRules } from '@litebus/core/adapter'
import type { Missed } from './missed.ts'

/** When a timer is first due, and its rules if it has any. */
export interface Timing {
  readonly visibility: Visibility
  readonly rules?: TimerRules
  /** Present for a recurring timer. */
  readonly missed?: Missed
}

/** The options of `schedule` that concern time. */
export interface TimingOptions {
  readonly at?: Date | undefined
  readonly afterMs?: number | undefined
  readonly maxWaitMs?: number | undefined
  readonly unique?: boolean | undefined
}

const tenYearsMs = 315_576_000_000

/** Refuses all but whole milliseconds from `min` to ten years. */
export function assertDuration(subject: string, value: unknown, min: number): void {
  if (typeof value !== 'number' || !Number.isInteger(value) || value < min || value > tenYearsMs)
    throw new ArgumentError(
      `expected ${subject} to be whole milliseconds from ${String(min)} to ten years, found ${typeof value === 'number' ? String(value) : typeof value}`,
    )
}

/** Validates the timing of a timer that fires once. */
export function readTiming(name: string, { at, afterMs, maxWaitMs, unique = false }: TimingOptions): Timing {
  if (typeof unique !== 'boolean')
    throw new ArgumentError(
      `expected unique of a timer of ${name} to be true or false, found ${typeof unique}`,
    )
  if ((at === undefined) === (afterMs === undefined))
    throw new ArgumentError(`expected either at or afterMs for a timer of ${name}`)
  if (maxWaitMs !== undefined) assertDuration(`maxWaitMs of a timer of ${name}`, maxWaitMs, 0)
  return {
    visibility: at === undefined ? { afterMs: afterMs ?? Number.NaN } : { at },
    ...((unique || maxWaitMs !== undefined) && { rules: { maxWaitMs, isUnique: unique } }),
  }
}
