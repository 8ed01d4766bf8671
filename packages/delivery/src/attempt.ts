import { InboxIngressError, type Headers } from '@litebus/core'
import { hopHeaders, type Delivery } from '@litebus/core/adapter'
import { findHeader, readNonNegativeInteger, readText } from '@litebus/core/internal'
import { isDeadLetter } from './hop-copy.ts'

/** The retry state of a message. */
export interface Attempt {
  /** 1-based number of this attempt. */
  readonly attempt: number
  /** Attempts recorded in the retry header. Any others are counted by the transport or made in this process. */
  readonly copies: number
  /** First failure, when there was one. */
  readonly firstFailureAt?: Date
}

/**
 * Computes the attempt number: 1, plus the retries in the retry header (0 if missing), plus those that the transport
 * carried across requeues. Broker redeliveries do not count. A dead letter that was moved back for another try starts
 * again at attempt 1.
 *
 * @throws FormatError when the retry header is malformed, InboxIngressError when the first failure is.
 */
export function attemptOf({ message, attempt: carried = 0, firstFailureAt }: Delivery): Attempt {
  const counted = readNonNegativeInteger(message.headers, hopHeaders.retryAttempt) ?? 0
  const copies = counted > 0 && wasDeadLetter(message.headers) ? 0 : counted
  const first = firstFailureAt ?? readDate(readText(message.headers, hopHeaders.firstFailureAt))
  return {
    attempt: 1 + copies + Math.max(0, carried),
    copies,
    ...(first === undefined ? {} : { firstFailureAt: first }),
  }
}

/** RabbitMQ `x-death` reasons that mean failed handling; an expired delay has a different reason. */
const nativeReasons: ReadonlySet<unknown> = new Set(['rejected', 'delivery_limit'])

/** Our retry copies drop both markers, so either one means that the message was dead-lettered since its last retry. */
function wasDeadLetter(headers: Headers): boolean {
  if (isDeadLetter(headers)) return true
  const deaths = findHeader(headers, 'x-death')
  return (
    Array.isArray(deaths) &&
    deaths.some((death: unknown) =>
      nativeReasons.has((death as { readonly reason?: unknown } | null)?.reason),
    )
  )
}

const isoTime = /^(?:\d{4}|[+-]\d{6})-\d\d-\d\d(?:T|$)/u

function readDate(text: string | undefined): Date | undefined {
  if (text === undefined) return undefined
  // Assume UTC if there is no time zone; `Date` would assume local time.
  const date = new Date(/T[\d:.]+$/u.test(text) ? `${text}Z` : text)
  // `Date` accepts much more than ISO 8601: it parses a bare number as a month of 2001.
  if (!isoTime.test(text) || Number.isNaN(date.getTime())) {
    throw new InboxIngressError(`expected a time in ISO 8601 in header ${hopHeaders.firstFailureAt}`)
  }
  return date
}
