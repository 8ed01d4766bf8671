import { TopologyMismatchError, TransportUnavailableError, type Failure } from '@litebus/core'
import { publishFailures } from '@litebus/core/adapter'

/**
 * Classifies a failed request by whether it took effect.
 *
 * - `notSent`: it did not reach the service.
 * - `throttled`: the service did nothing, and a later retry can succeed.
 * - `refused`: the service did nothing, and would refuse it again.
 * - `unknown`: it may have been done.
 */
export interface RequestFault {
  /** The classification. */
  readonly kind: 'notSent' | 'throttled' | 'refused' | 'unknown'
  /** Name of the error, without the prefix that some servers have. */
  readonly code: string
  /** HTTP status of a refusal. */
  readonly status?: number
  /** Set if the request failed inside the client, usually for lack of credentials. The code is then not the service's. */
  readonly isInClient?: true
}

/** The client failed before it sent the request. The cause is its error, such as that of a credential provider. */
export class UnsentRequest extends Error {
  override readonly name = 'UnsentRequest'
  constructor(cause: unknown) {
    super('the AWS SDK failed before it sent the request', { cause })
  }
}

function originalOf(error: unknown): unknown {
  return error instanceof UnsentRequest ? error.cause : error
}

/** What the SDK puts on its errors. */
interface SdkError {
  readonly name?: unknown
  readonly message?: unknown
  readonly code?: unknown
  readonly $metadata?: { readonly httpStatusCode?: number; readonly attempts?: number }
}

const throttles: ReadonlySet<string> = new Set([
  'KMS.ThrottlingException',
  'KMSThrottling',
  'KMSThrottlingException',
  'KmsThrottled',
  'OverLimit',
  'RequestThrottled',
  'SlowDown',
  'Throttled',
  'Throttling',
  'ThrottlingException',
  'ThrottledException',
  'TooManyRequestsException',
])
const neverConnected: ReadonlySet<string> = new Set([
  'ECONNREFUSED',
  'EAI_AGAIN',
  'EHOSTUNREACH',
  'ENETUNREACH',
  'ENOTFOUND',
])
/** The SDK's error names for a response that is not JSON or names no error, such as a gateway's error page. */
const unreadable: ReadonlySet<string> = new Set(['SyntaxError', 'Unknown'])
const missingQueues: ReadonlySet<string> = new Set([
  'NonExistentQueue',
  'QueueDoesNotExist',
  'NotFoundException',
])

/** Reads an error of the SDK. */
export function readFault(error: unknown): RequestFault {
  if (error instanceof UnsentRequest) {
    const { kind, code } = readFault(error.cause)
    return { kind: kind === 'throttled' ? kind : 'notSent', code, isInClient: true }
  }
  const { name, message, code: system = wrappedCode(message), $metadata = {} } = (error ?? {}) as SdkError
  const { httpStatusCode: status = 0, attempts = 1 } = $metadata
  const code = plainCode(typeof name === 'string' ? name : 'Error')
  if (message === 'Region is missing') return { kind: 'notSent', code: 'RegionMissing' }
  const cause = typeof system === 'string' ? system : code
  // An earlier attempt of the client may have arrived, whatever became of the last one.
  if (attempts > 1) return { kind: 'unknown', code: status === 0 ? cause : code }
  if (isThrottle(code) || status === 429) return { kind: 'throttled', code }
  if (status >= 400 && status < 500) return { kind: 'refused', code, status }
  // A host can also become unreachable after it has received the request.
  const wasConnected = /\b(?:read|write) E[A-Z]+/u.test(String(message))
  const isNotSent = code === 'CredentialsProviderError' || (neverConnected.has(cause) && !wasConnected)
  return { kind: isNotSent ? 'notSent' : 'unknown', code: cause }
}

/** The SDK wraps errors from another realm, keeping only their text. Under Jest, that affects every socket error. */
function wrappedCode(message: unknown): string | undefined {
  if (typeof message !== 'string' || !message.startsWith('AWS SDK error wrapper for ')) return undefined
  return /\bE[A-Z_]{4,}\b/u.exec(message)?.[0]
}

/** Whether the code means throttling. */
export function isThrottle(code: string): boolean {
  return throttles.has(code)
}

/** Whether SQS responded with throttling or a server error, so that a retry may succeed. */
export function isTransient(error: unknown): boolean {
  const status = ((originalOf(error) ?? {}) as SdkError).$metadata?.httpStatusCode ?? 0
  return status >= 500 || status === 429 || isThrottle(readFault(error).code)
}

/** The name of an error without the prefix that older protocols have. */
export function plainCode(code: string): string {
  return code.replace(/^(?:AWS\.SimpleQueueService\.|com\.amazonaws\.sqs#)/u, '')
}

/** Whether the queue or topic does not exist. */
export function isMissingQueue({ code, isInClient }: RequestFault): boolean {
  return isInClient !== true && missingQueues.has(code)
}

/** Whether the code is about permissions, credentials or the queue's encryption key, and so not about a message. */
export function isAccess(code: string): boolean {
  return /^(?:Kms|KMS|AccessDenied|AuthorizationError|InvalidClientTokenId|UnrecognizedClient|ExpiredToken|SignatureDoesNotMatch|InvalidSecurity|InvalidAddress|MissingAuthenticationToken|OptInRequired|NotAuthorized|IncompleteSignature|InvalidSignature|RequestExpired)/u.test(
    code,
  )
}

/** Whether a message may be the reason for a refusal. Other statuses are about the caller, or come from a gateway. */
export function mayBeAboutMessage(fault: RequestFault): boolean {
  if (fault.status === 400 && unreadable.has(fault.code)) return false
  return (fault.status === 400 || fault.status === 413) && !isMissingQueue(fault) && !isAccess(fault.code)
}

/**
 * Maps a refusal to the failure in a publish outcome. An outbox counts an attempt only for refusals caused by the
 * message.
 */
export function failureOf(code: string, about: 'message' | 'queue'): Failure {
  if (missingQueues.has(code)) return publishFailures.destinationMissing
  if (isAccess(code)) return { category: 'AUTHORIZATION', code: 'SQS_ACCESS_REFUSED' }
  if (code.startsWith('BatchRequestTooLong')) return publishFailures.messageTooLarge
  const category = about === 'message' ? 'VALIDATION' : 'DEPENDENCY'
  return { category, code: `SQS_${code.replaceAll(/[^A-Za-z0-9]/gu, '').slice(0, 56)}` }
}

/** The queue does not exist. */
export function missingQueue(name: string): TopologyMismatchError {
  return new TopologyMismatchError(
    `expected a queue named ${name} in this account and region, found none; create it, or declare it with declareSqsQueues; if it exists, grant sqs:GetQueueUrl on it`,
  )
}

/**
 * SQS is unavailable. Only a response's metadata is kept, since its text may quote the request and its session token.
 */
export function unavailable(what: string, { code }: RequestFault, error: unknown): TransportUnavailableError {
  const original = originalOf(error)
  const { name, $metadata } = (original ?? {}) as SdkError
  const cause = $metadata?.httpStatusCode === undefined ? original : { name, $metadata }
  return new TransportUnavailableError(`${what}: ${explained(code)}`, { cause })
}

const hints: readonly (readonly [codes: RegExp, hint: string])[] = [
  [/^RegionMissing$/u, 'set a region in clientOptions or AWS_REGION'],
  [/^InvalidAction/u, 'if the endpoint serves only SQS, set the one of SNS in snsClientOptions'],
  [/^CredentialsProviderError$/u, 'set credentials in clientOptions, or where the AWS SDK looks for them'],
  [
    /^(?:ExpiredToken|InvalidClientTokenId|UnrecognizedClient)/u,
    'the credentials are not valid or have expired',
  ],
  [
    /^(?:SignatureDoesNotMatch|InvalidSignature)/u,
    'the credentials are not valid, or the queue URL is in another region: a transport serves one region',
  ],
  [
    /^(?:AccessDenied|AuthorizationError)/u,
    'a permission is missing; the README of @litebus/transport-sqs links to the required ones',
  ],
]

/** A code of the SDK or the service, with what to do about it where that is known. */
export function explained(code: string): string {
  const hint = hints.find(([codes]) => codes.test(code))?.[1]
  return hint === undefined ? code : `${code} (${hint})`
}

/** Whether a permission is missing: for the request, or for assuming the role that would send it. */
export function isDenied({ code }: RequestFault): boolean {
  return /^(?:AccessDenied|AuthorizationError)/u.test(code)
}
