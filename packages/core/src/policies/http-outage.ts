/* Recognizes the outage of an HTTP API in the errors of the common clients. */
import type { Failure } from './failure.ts'
import { isProviderThrottling } from './http-throttling.ts'
import { classifyByCode } from './network-errors.ts'
import { throttled } from './throttling.ts'

/** Request Timeout, Too Many Requests, Bad Gateway, Service Unavailable and Gateway Timeout. */
const outageStatuses: ReadonlySet<unknown> = new Set([408, 429, 502, 503, 504])

/** Bounds a chain of causes, which may be circular. */
const maxCauses = 8

/** The members in which the clients report a failed request. */
interface ClientError {
  /** A `Response` of `fetch`, axios and Octokit. */
  readonly status?: unknown
  /** Stripe. */
  readonly statusCode?: unknown
  /** ky has a `Response` here, and got has a response of Node. */
  readonly response?: { readonly status?: unknown; readonly statusCode?: unknown } | null
  /** The AWS SDK. */
  readonly $metadata?: { readonly httpStatusCode?: unknown } | null
  /** Stripe's name for the class of the error. */
  readonly type?: unknown
  /** Stripe's original error, if the answer was not JSON. */
  readonly raw?: { readonly exception?: unknown } | null
  /** The request of Node that axios has made, with its response. */
  readonly request?: { readonly res?: { readonly complete?: unknown } | null } | null
  /** The options of a request of axios. */
  readonly config?: { readonly signal?: { readonly reason?: ClientError | null } | null } | null
  readonly name?: unknown
  readonly message?: unknown
  readonly code?: unknown
  readonly cause?: unknown
}

/**
 * The part of the default classification that treats the HTTP statuses 408, 429, 502, 503 and 504 as an outage of a dependency. `timeoutBudget` then
 * limits how many messages become dead letters, and how many steps fail, while that outage lasts. The failure has the category
 * `DEPENDENCY`, and a code such as `HTTP_503`. The throttling of AWS and GitHub counts too, although it has the status 400 or
 * 403. While a provider throttles, the calls that succeed allow no further dead letters in an inbox.
 *
 * It understands the errors of axios, got, ky, Octokit, the AWS SDK and Stripe, any error with a `status` or a `response`, and a
 * `Response` of `fetch`. Each of those may also be the `cause` of your own error. It also finds the network errors and
 * timeouts that these clients wrap. For any other error it returns `undefined`.
 */
export function classifyHttpOutage(error: unknown): Failure | undefined {
  const chain: ClientError[] = []
  let link = error
  for (let depth = 0; depth < maxCauses && typeof link === 'object' && link !== null; depth += 1) {
    const failure =
      classifyClientError(link) ?? classifyCutAnswer(link) ?? classifyByCode(link) ?? classifyTimeout(link)
    if (failure !== undefined) return failure
    chain.push(link)
    link = (link as ClientError).cause
  }
  const answers = chain.map((one) => (isUnansweredOctokit(one) ? [] : statusesOf(one)))
  return chain.map((one, depth) => classifyFetchOfDeno(one, answers.slice(depth).flat())).find(Boolean)
}

function statusesOf({ status, statusCode, response, $metadata }: ClientError): number[] {
  const members = [status, statusCode, response?.status, response?.statusCode, $metadata?.httpStatusCode]
  return members.filter((one): one is number => typeof one === 'number' && one >= 100)
}

/** Octokit gives the status 500 to a request that has got no answer. */
function isUnansweredOctokit({ name, status, request, response }: ClientError): boolean {
  return name === 'HttpError' && status === 500 && request !== undefined && response === undefined
}

function classifyClientError(error: ClientError): Failure | undefined {
  const { type, raw } = error
  const found = statusesOf(error).find((one) => outageStatuses.has(one))
  const failure: Failure = { category: 'DEPENDENCY', code: `HTTP_${String(found ?? 'THROTTLED')}` }
  if (found === 429 || isProviderThrottling(error)) return throttled(failure)
  if (found !== undefined) return failure
  // Stripe keeps no status if it gets no answer, or one that is not JSON, such as the error page of a gateway.
  const isUnanswered =
    type === 'StripeConnectionError' || (type === 'StripeAPIError' && raw?.exception !== undefined)
  return isUnanswered ? { category: 'DEPENDENCY', code: 'STRIPE_UNAVAILABLE' } : undefined
}

/** axios and got have codes of their own for a connection that closes in the middle of the body. axios uses its code for other faults too. */
function classifyCutAnswer({ code, status, request }: ClientError): Failure | undefined {
  const isCut =
    code === 'ERR_HTTP_CONTENT_LENGTH_MISMATCH' ||
    (code === 'ERR_BAD_RESPONSE' && Number(status) < 300 && request?.res?.complete === false)
  return isCut ? { category: 'DEPENDENCY', code: 'HTTP_ANSWER_INCOMPLETE' } : undefined
}

/** A request that `AbortSignal.timeout`, or the option `timeout` of ky, has ended. axios reports only a cancellation, but keeps the signal. */
function classifyTimeout({ name, code, config }: ClientError): Failure | undefined {
  const reason = code === 'ERR_CANCELED' ? config?.signal?.reason?.name : name
  return reason === 'TimeoutError' ? { category: 'TIMEOUT', code: 'TIMEOUT' } : undefined
}

/**
 * The network errors of Deno have no code, so only their text identifies them. The text `fetch failed` would not do, because
 * Node also uses it for a wrong URL or a loop of redirects. As on Node, a failed TLS handshake is no outage.
 *
 * An application may use the same words, so `statuses`, those of the error and its causes, decide first. A request that has
 * a status was answered. Only the body of a successful answer can still have been cut off. The status of a wrapper does not
 * count, because it may be the application's own answer.
 */
function classifyFetchOfDeno({ message }: ClientError, statuses: readonly number[]): Failure | undefined {
  if (typeof message !== 'string') return undefined
  if (message.startsWith('error reading a body from connection') && statuses.every((one) => one < 300))
    return { category: 'DEPENDENCY', code: 'HTTP_ANSWER_INCOMPLETE' }
  const isUnanswered =
    statuses.length === 0 &&
    message.startsWith('error sending request') &&
    !/: (?:invalid peer certificate|received corrupt message|received fatal alert)/u.test(message)
  return isUnanswered ? { category: 'DEPENDENCY', code: 'FETCH_FAILED' } : undefined
}
