/* The signs of an outage that are less exact than the members in `clients.ts`. They count only if no row of that table matches. */
import { className, codeOf, ownCode } from '../error-codes.ts'
import type { Failure } from '../failure.ts'
import { isConnectError, isLastingCode, statusesOf, type ClientError } from './client-error.ts'

const saysTimeout = /\be?timed? ?out\b/u
const saysUnavailable = /\bconnect(?:ion)? error\b|\brate ?limit/u

/** Judges an error and its chain of causes, the outermost first. The innermost sign names the failure. */
export function classifyBySigns(chain: readonly ClientError[]): Failure | undefined {
  const answers = chain.map((one) => (isUnansweredOctokit(one) ? [] : statusesOf(one)))
  return chain
    .map(
      (one, depth) =>
        classifyFetch(one) ?? classifyFetchOfDeno(one, answers.slice(depth).flat()) ?? classifyByWords(one),
    )
    .findLast(Boolean)
}

/** Octokit gives the status 500 to a request that has got no answer. */
function isUnansweredOctokit({ name, status, request, response }: ClientError): boolean {
  return name === 'HttpError' && status === 500 && request !== undefined && response === undefined
}

/**
 * Node's `fetch` wraps what has failed in an error with one of two texts. The cause has a code if it comes from the connection. Without
 * one, it is a verdict of `fetch` itself, such as a loop of redirects, unless it comes from the parser of the answer.
 */
function classifyFetch({ name, message, cause }: ClientError): Failure | undefined {
  if (name !== 'TypeError' || (message !== 'fetch failed' && message !== 'terminated')) return undefined
  const code = codeOf(cause)
  const isOutage =
    code === '' ? (cause as ClientError | undefined)?.name === 'HTTPParserError' : !isLastingCode(code)
  return isOutage ? { category: 'DEPENDENCY', code: ownCode(cause as object) ?? 'FETCH_FAILED' } : undefined
}

/**
 * Most SDKs name the condition in their error's name, class or code. Its text is never read, since it may quote the caller's data. With a
 * status below 500, a word describes the request, as in Stripe's `card_decline_rate_limit_exceeded`. A `ConnectError` is named
 * after its library.
 */
function classifyByWords(error: ClientError): Failure | undefined {
  const { constructor } = Object(Reflect.getPrototypeOf(error)) as object
  const isRefusal = isConnectError(error) || statusesOf(error).some((status) => status >= 400 && status < 500)
  const names = [error.name, (constructor as { readonly name?: unknown } | undefined)?.name, error.code]
  const words = isRefusal ? '' : names.map(wordsOf).join('.')
  const code = ownCode(error) ?? className(error)
  if (saysTimeout.test(words)) return { category: 'TIMEOUT', code }
  return saysUnavailable.test(words) || error.retryAfter != null
    ? { category: 'DEPENDENCY', code }
    : undefined
}

/** Splits an identifier such as `APIConnectionError` or `rate_limited` into words in lower case. */
function wordsOf(name: unknown): string {
  if (typeof name !== 'string') return ''
  return name
    .slice(0, 200)
    .replaceAll(/(?<=[a-z])(?=[A-Z])|(?=[A-Z][a-z])|_/gu, ' ')
    .toLowerCase()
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
