/* Recognizes the answers with which AWS, GitHub and Google throttle a caller. They often use a status other than 429. */
import { headerOf } from './client-error.ts'

/** The names that the AWS SDK itself retries as throttling (`THROTTLING_ERROR_CODES` of Smithy). Most come with the status 400. */
const awsNames: ReadonlySet<unknown> = new Set([
  'BandwidthLimitExceeded',
  'EC2ThrottledException',
  'LimitExceededException',
  'PriorRequestNotComplete',
  'ProvisionedThroughputExceededException',
  'RequestLimitExceeded',
  'RequestThrottled',
  'RequestThrottledException',
  'SlowDown',
  'ThrottledException',
  'Throttling',
  'ThrottlingException',
  'TooManyRequestsException',
  'TransactionInProgressException',
])

/** The body of an error of Google's APIs. The older ones list their reasons in `errors`, and the newer ones in `details`. */
interface GoogleError {
  readonly errors?: unknown
  readonly details?: unknown
}

/** A response of any client. */
interface Answer {
  readonly status?: unknown
  readonly statusCode?: unknown
  readonly headers?: unknown
  /** The parsed body, in axios and Octokit. */
  readonly data?: { readonly message?: unknown; readonly error?: GoogleError | null } | null
  /** The text of the body, in got. */
  readonly body?: unknown
}

/** The error of a client, or a `Response` of `fetch`. */
interface Refusal extends Answer {
  readonly name?: unknown
  readonly response?: Answer | null
  readonly $metadata?: unknown
  readonly $retryable?: { readonly throttling?: unknown } | null
}

/** Whether an error or response says that AWS, GitHub or Google has throttled the call. */
export function isProviderThrottling(error: Refusal): boolean {
  return (
    isAwsThrottling(error) ||
    isGitHubThrottling(error.response ?? error) ||
    isGoogleThrottling(error.response ?? error)
  )
}

function isAwsThrottling({ name, $metadata, $retryable }: Refusal): boolean {
  return $metadata !== undefined && (awsNames.has(name) || $retryable?.throttling === true)
}

/**
 * GitHub's page "Troubleshooting the REST API" names the marks. At the primary limit, no requests remain. A secondary limit is
 * named in the message, and may come with `retry-after`. That header is the only mark that a `Response` shows without its body.
 */
function isGitHubThrottling({ status, statusCode, headers, data, body }: Answer): boolean {
  if ((status ?? statusCode) !== 403) return false
  const header = (name: string): unknown => headerOf(headers, name)
  const message = data?.message ?? body
  return (
    header('x-ratelimit-remaining') === '0' ||
    (header('retry-after') !== undefined && header('x-github-request-id') !== undefined) ||
    (typeof message === 'string' && message.includes('secondary rate limit'))
  )
}

/** The reasons are `rateLimitExceeded`, `userRateLimitExceeded` and `RATE_LIMIT_EXCEEDED`. */
function isGoogleThrottling({ status, data }: Answer): boolean {
  const entries = [data?.error?.errors, data?.error?.details].flat() as (
    { readonly reason?: unknown } | null | undefined
  )[]
  return (
    status === 403 &&
    entries.some((one) => typeof one?.reason === 'string' && /rate_?limit/iu.test(one.reason))
  )
}
