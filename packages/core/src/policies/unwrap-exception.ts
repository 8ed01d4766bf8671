import { isLiteBusError } from '../api/errors/litebus-error.ts'

/**
 * Recursively unwraps errors that only wrap another one: invocation wrappers (code `INVOCATION_FAILED`) and aggregates
 * with exactly one inner error. No other `cause` is unwrapped. Never throws; an error that leads to a cycle is returned
 * unchanged.
 *
 * Source of the rule: the LiteBus page on requeue and discard, step 2.
 */
export function unwrapException(error: unknown): unknown {
  const seen = new Set<unknown>()
  let current = error
  while (!seen.has(current)) {
    seen.add(current)
    const inner = innerOf(current)
    if (inner === undefined) return current
    current = inner.error
  }
  return error
}

function innerOf(error: unknown): { readonly error: unknown } | undefined {
  try {
    if (isLiteBusError(error, 'INVOCATION_FAILED')) return { error: error.cause }
    if (!isAggregate(error) || error.errors.length !== 1) return undefined
    return { error: error.errors[0] }
  } catch {
    return undefined
  }
}

/** By name as well as by class: an aggregate may come from another realm. */
export function isAggregate(error: unknown): error is { readonly errors: readonly unknown[] } {
  if (typeof error !== 'object' || error === null) return false
  const { errors, name } = error as AggregateError
  return Array.isArray(errors) && (name === 'AggregateError' || error instanceof AggregateError)
}
