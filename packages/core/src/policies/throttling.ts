/*
 * Marks the failures with which a provider throttles its callers, so that `timeoutBudget` can tell them from an outage.
 *
 * The category and code cannot carry that fact: a 429 has been released as `DEPENDENCY` with `HTTP_429`, and a classifier of
 * the application may use the same pair. The mark is not enumerable, so it is neither stored nor compared.
 */
import type { Failure } from './failure.ts'

const mark = Symbol.for('litebus.throttled')

/** Returns a copy of a failure that has the mark. */
export function throttled(failure: Failure): Failure {
  return Object.defineProperty({ ...failure }, mark, { value: true })
}

/** Whether a failure has the mark. */
export function isThrottled(failure: Failure): boolean {
  return mark in failure
}
