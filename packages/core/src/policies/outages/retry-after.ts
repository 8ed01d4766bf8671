/* The header `Retry-After` of a thrown answer: RFC 9110, section 10.2.3. */
import { clampTimerMs, systemClock } from '../../util/time/system-clock.ts'
import { longestDelayMs, type BackoffOptions } from '../backoff.ts'
import { unwrapException } from '../unwrap-exception.ts'
import { headerOf, statusesOf, type ClientError } from './client-error.ts'
import { ifReadable, wrappedErrorsOf } from './wrapped-errors.ts'

/** Lengthens a delay to the wait that a thrown 429 or 503 asks for, but not beyond the longest delay of the backoff. */
export function withRetryAfter(delayMs: number, error: unknown, backoff: BackoffOptions): number {
  const askedMs = wrappedErrorsOf(unwrapException(error))
    .map((one) => ifReadable(() => askedMsOf(one)))
    .find((one) => one !== undefined)
  return Math.max(delayMs, clampTimerMs(Math.min(askedMs ?? 0, longestDelayMs(backoff))))
}

function askedMsOf(error: ClientError): number | undefined {
  if (!statusesOf(error).some((status) => status === 429 || status === 503)) return undefined
  // The AWS SDK has `$response`, and the AI SDK has `responseHeaders`.
  const response = Object(error.response ?? error['$response']) as ClientError
  const headers = response.headers ?? error.headers ?? error['responseHeaders']
  const asked = headerOf(headers, 'retry-after')
  if (typeof asked !== 'string' && typeof asked !== 'number') return undefined
  if (!Number.isNaN(Number(asked))) return Number(asked) * 1000
  // A date is on the server's clock.
  const sentAt = Date.parse(String(headerOf(headers, 'date'))) || systemClock.now()
  return Date.parse(String(asked)) - sentAt || undefined
}
