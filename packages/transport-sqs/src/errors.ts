import { TopologyMismatchError, TransportUnavailableError, type Failure } from '@litebus/core'
import { publishFailures } from '@litebus/core/adapter'

/**
 * What an error of a request says about what it asked for.
 *
 * - `notSent`: it did not reach the service.
 * - `throttled`: the service did nothing, and will do it later.
 * - `refused`: the service did nothing, and would refuse it again.
 * - `unknown`: it may have been done.
 */
export interface RequestFault {
  /** What is known. */
  readonly kind: 'notSent' | 'throttled' | 'refused' | 'unknown'
  /** Name of the error, without the prefix that some servers have. */
  readonly code: string
  /** HTTP status of a refusal. */
  readonly status?: number
}

/** What the SDK puts on its errors. */
interface SdkError {
  readonly name?: unknown
  readonly message?: unknown
  readonly code?: unknown
  readonly $metadata?: { readonly httpStatusCode?: number; readonly attempts?: number }
}

const throttles: ReadonlySet<string> = new Set([
  'KmsThrottled',
  'OverLimit',
  'RequestThrottled',
  'SlowDown',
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
/** What the SDK calls an answer that is no JSON, or names no error: the page of a gateway. */
const unreadable: ReadonlySet<string> = new Set(['SyntaxError', 'Unknown'])
const missingQueues: ReadonlySet<string> = new Set(['NonExistentQueue', 'QueueDoesNotExist'])

/** Reads an error of the SDK. */
export function readFault(error: unknown): RequestFault {
  const { name, message, code: system = wrappedCode(message), $metadata = {} } = (error ?? {}) as SdkError
  const { httpStatusCode: status = 0, attempts = 1 } = $metadata
  const code = plainCode(typeof name === 'string' ? name : 'Error')
  if (message === 'Region is missing') return { kind: 'notSent', code: 'RegionMissing' }
  const cause = typeof system === 'string' ? system : code
  // An earlier attempt of the client may have arrived, whatever became of the last one.
  if (attempts > 1) return { kind: 'unknown', code: status === 0 ? cause : code }
  if (isThrottle(code) || status === 429) return { kind: 'throttled', code }
  if (status >= 400 && status < 500) return { kind: 'refused', code, status }
  // A host can also become unreachable behind a request that it has received.
  const wasConnected = /\b(?:read|write) E[A-Z]+/u.test(String(message))
  const isNotSent = code === 'CredentialsProviderError' || (neverConnected.has(cause) && !wasConnected)
  return { kind: isNotSent ? 'notSent' : 'unknown', code: cause }
}

/** The SDK knows errors of its own realm only, and makes a text of others: under Jest, of every error of a socket. */
function wrappedCode(message: unknown): string | undefined {
  if (typeof message !== 'string' || !message.startsWith('AWS SDK error wrapper for ')) return undefined
  return /\bE[A-Z_]{4,}\b/u.exec(message)?.[0]
}

/** Whether the service asks for patience. */
export function isThrottle(code: string): boolean {
  return throttles.has(code)
}

/** The name of an error without the prefix that older protocols have. */
export function plainCode(code: string): string {
  return code.replace(/^(?:AWS\.SimpleQueueService\.|com\.amazonaws\.sqs#)/u, '')
}

/** Whether the queue does not exist. */
export function isMissingQueue({ code }: RequestFault): boolean {
  return missingQueues.has(code)
}

/** Whether rights are missing, or a key that encrypts the queue: this says nothing about any message. */
export function isAccess(code: string): boolean {
  return /^(?:Kms|KMS\.|AccessDenied|InvalidClientTokenId|UnrecognizedClient|ExpiredToken|SignatureDoesNotMatch|InvalidSecurity|InvalidAddress|MissingAuthenticationToken|OptInRequired|NotAuthorized|IncompleteSignature|InvalidSignature|RequestExpired)/u.test(
    code,
  )
}

/** Whether a message may be the reason for a refusal. Other statuses are about the caller, or come from a gateway. */
export function mayBeAboutMessage(fault: RequestFault): boolean {
  if (fault.status === 400 && unreadable.has(fault.code)) return false
  return (fault.status === 400 || fault.status === 413) && !isMissingQueue(fault) && !isAccess(fault.code)
}

/** What a refusal is called in the outcome of a publish. An outbox spends attempts only on those that are about a message. */
export function failureOf(code: string, about: 'message' | 'queue'): Failure {
  if (missingQueues.has(code)) return publishFailures.destinationMissing
  if (isAccess(code)) return { category: 'AUTHORIZATION', code: 'SQS_ACCESS_REFUSED' }
  if (code === 'BatchRequestTooLong') return publishFailures.messageTooLarge
  const category = about === 'message' ? 'VALIDATION' : 'DEPENDENCY'
  return { category, code: `SQS_${code.replaceAll(/[^A-Za-z0-9]/gu, '').slice(0, 56)}` }
}

/** The queue does not exist. */
export function missingQueue(name: string): TopologyMismatchError {
  return new TopologyMismatchError(
    `expected a queue named ${name} in this account and region, found none; create it, or declare it with declareSqsQueues`,
  )
}

/** SQS cannot be used now. Of an answer only the metadata is kept: its text may quote the request, session token included. */
export function unavailable(what: string, { code }: RequestFault, error: unknown): TransportUnavailableError {
  const { name, $metadata } = (error ?? {}) as SdkError
  const cause = $metadata?.httpStatusCode === undefined ? error : { name, $metadata }
  return new TransportUnavailableError(`${what}: ${explained(code)}`, { cause })
}

const hints: readonly (readonly [codes: RegExp, hint: string])[] = [
  [/^RegionMissing$/u, 'name a region in clientOptions or AWS_REGION'],
  [
    /^CredentialsProviderError$/u,
    'name credentials in clientOptions, or where the SDK of AWS looks for them',
  ],
  [
    /^(?:ExpiredToken|InvalidClientTokenId|SignatureDoesNotMatch|UnrecognizedClient)/u,
    'the credentials are not valid, or not any more',
  ],
  [/^AccessDenied/u, 'a right is missing; the README of @litebus/transport-sqs lists those that are needed'],
]

/** A code of the SDK or the service, with what to do about it where that is known. */
export function explained(code: string): string {
  const hint = hints.find(([codes]) => codes.test(code))?.[1]
  return hint === undefined ? code : `${code} (${hint})`
}
