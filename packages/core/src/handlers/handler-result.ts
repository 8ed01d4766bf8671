import { failureCode, type Failure } from '../policies/failure.ts'
import { boundedDelayMs } from '../stores/bounded-delay.ts'

/** What a handler may return. No value means success; a thrown error is a failure, which the classifier categorizes. */
export type HandlerResult = undefined | RetryResult | RejectResult

/** The handler asks for another attempt. */
export interface RetryResult {
  /** Identifies the type of result. */
  readonly kind: 'retry'
  /** Short stable code. */
  readonly code: string
  /** Delay that the handler asks for; absent or `NaN`: the backoff decides. */
  readonly afterMs?: number
}

/** The handler will never be able to handle the message. */
export interface RejectResult {
  /** Identifies the type of result. */
  readonly kind: 'reject'
  /** Short stable code. */
  readonly code: string
}

/** Asks for another attempt, after `afterMs` or after the backoff. */
export function retry(options: { readonly code: string; readonly afterMs?: number }): RetryResult {
  const code = failureCode(options.code)
  return options.afterMs === undefined
    ? { kind: 'retry', code }
    : { kind: 'retry', code, afterMs: options.afterMs }
}

/** Dead-letters the message: category `REJECTED`, permanent. */
export function reject(options: { readonly code: string }): RejectResult {
  return { kind: 'reject', code: failureCode(options.code) }
}

/**
 * Maps a handler result to a failure and the requested delay; `undefined` for success. Accepts any value from untyped
 * code: a result other than nothing, `retry` or `reject` is a handler bug, not a success.
 */
export function failureOfResult(
  result: HandlerResult,
): { readonly failure: Failure; readonly retryAfterMs?: number } | undefined {
  if (result === undefined) return undefined
  const { kind, code, afterMs } = ((result as unknown) ?? {}) as Partial<RetryResult>
  if (kind === 'retry') {
    const failure: Failure = { category: 'UNKNOWN', code: failureCode(String(code)) }
    // Untyped code may pass a header's text, or `null` for a missing header.
    const delayMs = Number((afterMs as unknown) ?? Number.NaN)
    return Number.isNaN(delayMs) ? { failure } : { failure, retryAfterMs: boundedDelayMs(delayMs) }
  }
  return (kind as string | undefined) === 'reject'
    ? { failure: { category: 'REJECTED', code: failureCode(String(code)) } }
    : { failure: { category: 'CONFIGURATION', code: 'HANDLER_RESULT_INVALID' } }
}
