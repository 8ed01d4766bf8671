/** Names of the headers that LiteBus writes and reads. Public API. */
export const wireHeaders: {
  /** Envelope id, always written. */
  readonly messageId: 'litebus-message-id'
  /** Contract name, always written, required at ingress. */
  readonly contractName: 'litebus-contract-name'
  /** Contract version, always written, required at ingress. */
  readonly contractVersion: 'litebus-contract-version'
  /** Correlation id. */
  readonly correlationId: 'correlation-id'
  /** Causation id. */
  readonly causationId: 'causation-id'
  /** Tenant. */
  readonly tenantId: 'tenant-id'
  /** Idempotency key. */
  readonly idempotencyKey: 'litebus-idempotency-key'
  /** Ordering key. */
  readonly orderingKey: 'litebus-ordering-key'
  /** Time at which the message becomes due, ISO 8601. */
  readonly visibleAfter: 'litebus-visible-after'
  /** Delay after which it becomes due: decimal seconds or an ISO 8601 duration. Overrides `visibleAfter`. */
  readonly visibleAfterDelay: 'litebus-visible-after-delay'
  /** W3C traceparent, or JSON with tracestate. */
  readonly traceContext: 'litebus-trace-context'
  /** `base64` where the broker cannot carry bytes. */
  readonly contentEncoding: 'litebus-content-encoding'
  /** W3C trace context. */
  readonly traceparent: 'traceparent'
  /** W3C trace context. */
  readonly tracestate: 'tracestate'
  /** W3C baggage. */
  readonly baggage: 'baggage'
} = Object.freeze({
  messageId: 'litebus-message-id',
  contractName: 'litebus-contract-name',
  contractVersion: 'litebus-contract-version',
  correlationId: 'correlation-id',
  causationId: 'causation-id',
  tenantId: 'tenant-id',
  idempotencyKey: 'litebus-idempotency-key',
  orderingKey: 'litebus-ordering-key',
  visibleAfter: 'litebus-visible-after',
  visibleAfterDelay: 'litebus-visible-after-delay',
  traceContext: 'litebus-trace-context',
  contentEncoding: 'litebus-content-encoding',
  traceparent: 'traceparent',
  tracestate: 'tracestate',
  baggage: 'baggage',
})

/** Names of the headers of a retry or dead-letter copy; nothing else is added to one. Public API. */
export const hopHeaders: {
  /** Category of the failure. */
  readonly failureCategory: 'msg.failure-category'
  /** Code of the failure. */
  readonly failureCode: 'msg.failure-code'
  /** Where the message was consumed. */
  readonly originDestination: 'msg.origin-destination'
  /** The routing key of the original, if that is not the name of its queue. */
  readonly routingKey: 'msg.routing-key'
  /** Number of retries so far that republished the message. */
  readonly retryAttempt: 'msg.retry-attempt'
  /** First failure, ISO 8601. */
  readonly firstFailureAt: 'msg.first-failure-at'
  /** Last failure, ISO 8601. */
  readonly lastFailureAt: 'msg.last-failure-at'
  /** `true` on dead letters only, so that one that is moved back manually restarts at its first attempt. */
  readonly deadLetter: 'msg.dead-letter'
  /** Redrive or replay that brought the message back. */
  readonly redriveId: 'msg.redrive-id'
} = Object.freeze({
  failureCategory: 'msg.failure-category',
  failureCode: 'msg.failure-code',
  originDestination: 'msg.origin-destination',
  routingKey: 'msg.routing-key',
  retryAttempt: 'msg.retry-attempt',
  firstFailureAt: 'msg.first-failure-at',
  lastFailureAt: 'msg.last-failure-at',
  deadLetter: 'msg.dead-letter',
  redriveId: 'msg.redrive-id',
})

/** Names that older publishers use; read as fallbacks, never written. */
export const legacyHeaders: {
  /** Correlation id. */
  readonly correlationId: 'CorrelationId'
} = Object.freeze({ correlationId: 'CorrelationId' })

/** The replay that has published a message again. */
export const replayHeader = 'litebus-replay-id'

/** `true` if a `sendKey` has determined the id of a message. */
export const sendKeyHeader = 'litebus-has-send-key'

/** The requests of sagas from which a message follows. */
export const sagaRequestsHeader = 'litebus-saga-requests'

const reserved: ReadonlySet<string> = new Set<string>([
  replayHeader,
  sendKeyHeader,
  sagaRequestsHeader,
  ...Object.values(wireHeaders),
  ...Object.values(hopHeaders),
  ...Object.values(legacyHeaders).map((name) => name.toLowerCase()),
])

/** Headers added by a broker; they are hidden from applications and do not count towards the bounds. */
const brokerHeader = /^x-(?:death|first-death-.*|last-death-.*|delivery-count|acquired-count)$/

/**
 * Tells whether a name belongs to LiteBus: one of the listed headers, or any name of the `litebus-` and `msg.`
 * families, which applications must not use. Case-insensitive.
 */
export function isReservedHeader(name: string): boolean {
  if (reserved.has(name)) return true
  const lower = name.toLowerCase()
  return reserved.has(lower) || lower.startsWith('litebus-') || lower.startsWith('msg.')
}

/** Tells whether a broker added the header. */
export function isBrokerHeader(name: string): boolean {
  // Check the prefix first: this runs for every header of every message, and few names match.
  return (name.startsWith('x-') || name.startsWith('X-')) && brokerHeader.test(name.toLowerCase())
}

/** Tells whether the header is one that LiteBus defines; these do not count towards the bounds. */
export function isListedHeader(name: string): boolean {
  return reserved.has(name) || reserved.has(name.toLowerCase())
}

/** The `contentType` of an outbound message that has none. */
export const defaultContentType = 'application/json'
