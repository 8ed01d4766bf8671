import { createHash } from 'node:crypto'
import { wireHeaders, type Failure, type Headers, type InboundMessage } from '@litebus/core'
import {
  hopHeaders,
  readLenientText,
  textOf,
  type BrokerProperties,
  type OutboundMessage,
} from '@litebus/core/adapter'
import {
  checkHeaderBounds,
  headerText,
  idOfHop,
  isBrokerHeader,
  isListedHeader,
} from '@litebus/core/internal'
import { defaultHeaderRule } from './dead-letter-headers.ts'

/** A hop of a message to another destination. */
export interface Hop {
  /** Kind of the hop. */
  readonly kind: 'retry' | 'deadLetter'
  /** Where the copy goes. */
  readonly destination: string
  /** The failure that caused the hop. */
  readonly failure: Failure
  /** Attempts made so far. */
  readonly attempt: number
  /** First failure. */
  readonly firstFailureAt: Date
  /** This failure. */
  readonly lastFailureAt: Date
  /** Delay of the copy, if the destination supports delayed delivery. */
  readonly delayMs?: number
  /**
   * Copies only headers known to LiteBus. For messages whose metadata was rejected, since headers over the limits could
   * not be published or read again.
   * @defaultValue false
   */
  readonly sanitized?: boolean
  /** Which headers a dead letter carries. @defaultValue all but credentials */
  readonly carries?: (name: string) => boolean
}

/** Header that Service Bus sets on messages it moves to its dead-letter sub-queue. */
const nativeReason = 'DeadLetterReason'
/** Headers set by the previous hop, whether LiteBus or the broker made it. */
const hopHeaderNames: ReadonlySet<string> = new Set([
  ...Object.values(hopHeaders),
  nativeReason.toLowerCase(),
])
const maxListedLength = 2048

/**
 * Builds a retry or dead-letter copy: the original body, id and headers, plus hop headers that replace those of the
 * previous hop. Never includes error text; dead letters also omit credentials. Table, list and binary headers are
 * converted to the text that handlers see, which every broker supports.
 */
export function hopCopy(message: InboundMessage, messageId: string, hop: Hop): OutboundMessage {
  const headers = carriedHeaders(message.headers, hop)
  // Keep the redrive id: a failure after a redrive is a distinct hop, and redrive loops must be detectable.
  const redriveId = redriveIdOf(message.headers)
  if (redriveId !== undefined) headers[hopHeaders.redriveId] = redriveId.slice(0, maxListedLength)
  if (hop.kind === 'deadLetter') headers[hopHeaders.deadLetter] = 'true'
  headers[hopHeaders.failureCategory] = hop.failure.category
  headers[hopHeaders.failureCode] = hop.failure.code
  headers[hopHeaders.originDestination] = message.destination
  keepRoutingKey(headers, message, message.destination)
  headers[hopHeaders.retryAttempt] = String(hop.attempt)
  headers[hopHeaders.firstFailureAt] = hop.firstFailureAt.toISOString()
  headers[hopHeaders.lastFailureAt] = hop.lastFailureAt.toISOString()
  const keepsKey = hop.kind === 'retry' || (hop.carries ?? defaultHeaderRule)(wireHeaders.orderingKey)
  const orderingKey = keepsKey ? message.orderingKey : undefined
  return {
    destination: hop.destination,
    messageId,
    body: message.body,
    headers,
    deduplicationId: idOfHop({
      messageId: fingerprintOf(message, messageId),
      kind: hop.kind,
      attempt: hop.attempt,
      ...(redriveId === undefined ? {} : { redriveId }),
    }),
    ...(message.contentType === undefined ? {} : { contentType: message.contentType }),
    ...(orderingKey === undefined ? {} : { orderingKey }),
    ...(hop.delayMs === undefined ? {} : { delayMs: hop.delayMs }),
    ...(message.brokerProperties === undefined
      ? {}
      : { brokerProperties: carriedProperties(message.brokerProperties, hop) }),
  }
}

/** The redrive of a dead letter. */
interface RedriveHop {
  /** Where it goes. */
  readonly destination: string
  /** Identifies the redrive independently of the message, so that redrive loops can be detected. */
  readonly redriveId: string
  /**
   * Distinguishes this dead letter from others with the same id and body. A deduplicating destination confirms the
   * duplicates that it drops, so only copies of the same dead letter may share a deduplication id.
   */
  readonly letterId?: string
}

/** Failure headers set by Spring, MassTransit and Service Bus. Their stack traces exceed most receivers' limits. */
const foreignFailure =
  /^(?:kafka_dlt-|x-exception-|mt-fault-|mt-reason$|deadletter(?:reason|errordescription|source)$)/i

/**
 * Builds the redrive copy of a dead letter: the original body, id and headers, without failure headers except the time
 * of the first failure. The attempt count is reset.
 */
export function redriveCopy(
  message: InboundMessage,
  messageId: string,
  { destination, redriveId, letterId = '' }: RedriveHop,
): OutboundMessage {
  const { contentType, orderingKey, brokerProperties } = message
  const headers = copiedHeaders(message.headers, { carries: (name) => !foreignFailure.test(name) })
  const typed = Object.keys(headers).flatMap((name) => {
    const value = message.headers[name] ?? ''
    return typeof value === 'string' ? [] : [[name, value] as const]
  })
  const firstFailureAt = readLenientText(message.headers, hopHeaders.firstFailureAt)
  if (firstFailureAt !== undefined) headers[hopHeaders.firstFailureAt] = firstFailureAt
  headers[hopHeaders.redriveId] = redriveId
  keepRoutingKey(headers, message, destination)
  return {
    destination,
    messageId,
    body: message.body,
    headers,
    deduplicationId: idOfHop({
      messageId: fingerprintOf(message, messageId) + letterId,
      kind: 'redrive',
      attempt: 0,
      redriveId,
    }),
    ...(contentType === undefined ? {} : { contentType }),
    ...(orderingKey === undefined ? {} : { orderingKey }),
    ...(brokerProperties === undefined ? {} : { brokerProperties }),
    ...(typed.length === 0 ? {} : { typedHeaders: Object.fromEntries(typed) }),
  }
}

/** A copy returns to its source under the name of that queue, so any other routing key needs a header. */
function keepRoutingKey(
  headers: Record<string, string>,
  { routingKey, destination }: InboundMessage,
  source: string,
): void {
  if (routingKey !== undefined && routingKey !== source && routingKey !== destination)
    headers[hopHeaders.routingKey] = routingKey
}

/**
 * Identifies a message for the deduplication of its copies. The message id is not enough: the id `order-7` may be used
 * for both placing and cancelling an order, and one event may fail at two sources that share a dead-letter queue.
 */
function fingerprintOf(
  { destination, headers, orderingKey, body }: InboundMessage,
  messageId: string,
): string {
  const named = [wireHeaders.contractName, wireHeaders.tenantId].map((name) => readLenientText(headers, name))
  return createHash('sha256')
    .update(JSON.stringify([messageId, destination, orderingKey, ...named]))
    .update(body)
    .digest('hex')
}

/** Filters properties by the header rule, but always keeps `content-encoding`, which is needed to read the body. */
function carriedProperties(properties: BrokerProperties, hop: Hop): BrokerProperties {
  const carries = hop.kind === 'deadLetter' ? (hop.carries ?? defaultHeaderRule) : () => true
  return Object.fromEntries(
    Object.entries(properties).filter(([name]) => name === 'content-encoding' || carries(name)),
  )
}

/** Whether a message has a dead-letter marker. On a source, this means that it was moved back without a redrive. */
export function isDeadLetter(headers: Headers): boolean {
  return readLenientText(headers, hopHeaders.deadLetter) === 'true' || headers[nativeReason] !== undefined
}

/**
 * The redrive id of a message. A dead letter moved back by hand gets a derived id that is stable across redeliveries:
 * its attempts restart, so a deduplicating destination would otherwise drop its new copies as duplicates.
 */
function redriveIdOf(headers: Headers): string | undefined {
  return isDeadLetter(headers)
    ? `moved:${readLenientText(headers, hopHeaders.lastFailureAt) ?? ''}`
    : readLenientText(headers, hopHeaders.redriveId)
}

function carriedHeaders(
  received: Headers,
  { kind, carries, sanitized = false }: Hop,
): Record<string, string> {
  const headers = copiedHeaders(received, {
    sanitized,
    ...(kind === 'deadLetter' ? { carries: carries ?? defaultHeaderRule } : {}),
  })
  // Headers grow by being converted to text. Drop the longest until the limits hold, so that the next attempt sees the
  // rest.
  const converted = Object.keys(headers).filter((name) => textOf(received[name] ?? '') === undefined)
  converted.sort((one, other) => (headers[other]?.length ?? 0) - (headers[one]?.length ?? 0))
  for (const longest of converted) {
    if (headerBoundsHold(headers)) break
    Reflect.deleteProperty(headers, longest)
  }
  return headers
}

function copiedHeaders(
  received: Headers,
  { carries = () => true, sanitized = false }: Pick<Hop, 'carries' | 'sanitized'>,
): Record<string, string> {
  const headers: Record<string, string> = {}
  for (const [name, value] of Object.entries(received)) {
    if (value === undefined || isBrokerHeader(name) || hopHeaderNames.has(name.toLowerCase())) continue
    if (!carries(name) || isRouting(name, value)) continue
    const text = headerText(value)
    if (text === undefined) continue
    if (sanitized && (!isListedHeader(name) || text.length > maxListedLength)) continue
    headers[name] = text
  }
  return headers
}

/**
 * RabbitMQ's `CC` header lists extra routing keys. The original publish already applied them, and the broker would
 * reject the header as text.
 */
function isRouting(name: string, value: unknown): boolean {
  return name === 'CC' && Array.isArray(value)
}

/** Whether headers are within the limits; a copy with more could not be read again. */
export function headerBoundsHold(headers: Headers): boolean {
  try {
    checkHeaderBounds(headers)
    return true
  } catch {
    return false
  }
}
