import type { Failure } from '../failure.ts'
import { isAggregate } from '../unwrap-exception.ts'
import type { ClientError } from './client-error.ts'
import { clients } from './clients.ts'
import { classifyBySigns } from './general-signs.ts'
import { causeChainOf, ifReadable, wrappedErrorsOf } from './wrapped-errors.ts'

/** Bounds aggregates within aggregates, which may be circular. */
const maxNesting = 3

/**
 * The part of the default classification that recognizes the outage of an HTTP API or of another dependency. The failure has the
 * category `DEPENDENCY` or `TIMEOUT`, and a code such as `HTTP_503`. These are the signs:
 *
 * - The status 408 or 429, or any from 502 upwards except 505, and the throttling of AWS, GitHub and Google.
 * - A network error or timeout, and any failure of `fetch` that is no fault of the request or of a certificate.
 * - The errors with which the clients for mail, gRPC, Redis and SQL that the delivery rules list report an unavailable server.
 * - A `retryAfter`. Without a status from 400 to 499, also a name, class or code that says timeout, connection error or rate limit.
 *
 * Such an error, or a `Response` of `fetch`, may also be the `cause` of your own error. An `AggregateError` is an outage if each of its
 * errors is one. For any other error it returns `undefined`.
 */
export function classifyHttpOutage(error: unknown): Failure | undefined {
  return classify(error, maxNesting)
}

function classify(error: unknown, nestingLeft: number): Failure | undefined {
  for (const one of wrappedErrorsOf(error)) {
    const failure = classifyByClient(one) ?? ifReadable(() => classifyAggregate(one, nestingLeft))
    if (failure !== undefined) return failure
  }
  return ifReadable(() => classifyBySigns(causeChainOf(error)))
}

function classifyByClient(error: ClientError): Failure | undefined {
  return Object.values(clients)
    .values()
    .map((rule) => ifReadable(() => rule(error)))
    .find(Boolean)
}

function classifyAggregate(error: ClientError, nestingLeft: number): Failure | undefined {
  if (nestingLeft === 0 || !isAggregate(error)) return undefined
  let first: Failure | undefined
  for (const inner of error.errors) {
    const failure = classify(inner, nestingLeft - 1)
    if (failure === undefined) return undefined
    first ??= failure
  }
  return first
}
