/* Checks the arguments of a workflow's calls. An invalid argument makes the message a dead letter. */
import { optionFaults, rangeFaults, type OptionShape } from '@litebus/core/adapter'
import { boundedDelayMs, isStorableText } from '@litebus/core/internal'
import { invalidStep } from '../engine/run-end.ts'
import type { CallOptions } from '../definition/workflow-types.ts'

const maxNameLength = 200

export function checkName(name: unknown): void {
  if (typeof name !== 'string' || name === '' || name.length > maxNameLength || !isStorableText(name))
    throw invalidStep(
      `expected a step name of 1 to ${String(maxNameLength)} characters without NUL, found another value; pass a short text first`,
    )
}

export function checkOptions<T extends object>(
  step: string,
  given: unknown,
  shape: OptionShape<T>,
): Partial<T> {
  if (given === undefined) return {}
  const malformed = optionFaults('', given as T, { shape })
  const faults = malformed.length > 0 ? malformed : rangeFaults('', given as T, shape)
  if (faults.length > 0) throw invalidStep(`step "${step}": ${faults.join('; ')}`)
  return given as T
}

/**
 * Validates a timeout, and returns it as whole milliseconds in the range that a store accepts. A negative
 * timeout counts as already expired.
 */
export function checkTimeout(step: string, timeoutMs: unknown): number {
  if (typeof timeoutMs === 'number' && !Number.isNaN(timeoutMs)) return Math.ceil(boundedDelayMs(timeoutMs))
  const found = typeof timeoutMs === 'number' ? 'NaN' : typeof timeoutMs
  throw invalidStep(`expected milliseconds as the timeoutMs of "${step}", found ${found}; pass { timeoutMs }`)
}

/** The options that all calls of a workflow have. */
export const callShape: OptionShape<CallOptions> = { mustFinish: 'boolean?', signal: 'any?' }

/** Returns the option `signal` if it is an `AbortSignal`, and otherwise undefined. */
export function asSignal(signal: unknown): AbortSignal | undefined {
  return signal instanceof AbortSignal ? signal : undefined
}

export function checkCallOptions(step: string, options: CallOptions): void {
  checkOptions(step, options, callShape)
  if (options.signal !== asSignal(options.signal))
    throw invalidStep(
      `expected an AbortSignal as the signal of "${step}", found another value; pass controller.signal`,
    )
}
