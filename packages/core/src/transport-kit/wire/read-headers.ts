import { createHash } from 'node:crypto'
import { FormatError, InboxIngressError } from '../../api/errors/errors.ts'
import type { Mutable } from '../../util/options/mutable.ts'
import type { Visibility } from '../../api/messages/new-message.ts'
import type { TraceContext } from '../../api/messages/trace-context.ts'
import type { Headers, HeaderValue, InboundMessage } from '../../ports/transport/transport-message.ts'
import { isStorableText, storeLimits } from '../../api/messages/storable.ts'
import { validRequests } from '../../api/messages/saga-requests.ts'
import { boundedSize, headerBounds } from './header-bounds.ts'
import {
  isBrokerHeader,
  isListedHeader,
  isReservedHeader,
  legacyHeaders,
  replayHeader,
  sagaRequestsHeader,
  sendKeyHeader,
  wireHeaders,
} from './header-names.ts'
import { headerText } from './header-text.ts'
import { readLenientText, readPositiveInteger, readText } from './header-readers.ts'
import { readTrace } from './trace-header.ts'
import { visibilityOf } from './visibility-header.ts'

/** The metadata read from a delivery's headers. */
export interface WireMetadata {
  /** Contract name. */
  readonly contractName: string
  /** Contract version. */
  readonly contractVersion: number
  /** Id in the `litebus-message-id` header; whether it is used depends on whether the publisher is trusted. */
  readonly messageId?: string
  /** Correlation id. */
  readonly correlationId?: string
  /** Causation id. */
  readonly causationId?: string
  /** The replay that has published it again. */
  readonly replayId?: string
  /** The requests of sagas from which it follows. */
  readonly sagaRequests?: string
  /** A `sendKey` has determined its id. */
  readonly hasSendKey?: true
  /** Tenant; only from trusted publishers. */
  readonly tenantId?: string
  /** Idempotency key; only from trusted publishers. */
  readonly idempotencyKey?: string
  /** Ordering key, from the header or from the key, group or session of the broker. */
  readonly orderingKey?: string
  /** When the message becomes due. */
  readonly visibility?: Visibility
  /** Trace context. */
  readonly trace?: TraceContext
  /** Headers of the application, as text, as far as the bounds of headers allow. */
  readonly headers: Readonly<Record<string, string>>
  /** Number of headers omitted because they exceed a bound, are not text or are inexact; absent if there are none. */
  readonly omittedHeaders?: number
  /** The names of those that are inexact. */
  readonly inexactHeaders?: readonly string[]
}

/** How headers are read. */
export interface ReadHeadersOptions {
  /** Whether to use the tenant and idempotency key that the publisher sent. */
  readonly trustApplicationHeaders: boolean
  /** Wall clock in milliseconds. */
  readonly nowMs: number
}

/**
 * Reads the headers of a delivery. Only the contract headers, and the tenant of a trusted publisher, can cause a
 * rejection. Other unreadable or overlong headers are assumed to come from a publisher that does not use LiteBus, and
 * are omitted. If a header is repeated, its last value counts. Overlong ids and keys are replaced by their hash, which
 * preserves identity and ordering.
 *
 * @throws InboxIngressError when a required header is missing or malformed. The message names the header, never its value.
 */
export function readHeaders(message: InboundMessage, options: ReadHeadersOptions): WireMetadata {
  try {
    return read(message, options)
  } catch (error) {
    if (!(error instanceof FormatError)) throw error
    const { message: text, deliveryFault = { part: 'headers' } } = error
    throw new InboxIngressError(text, { cause: error, deliveryFault })
  }
}

function read(message: InboundMessage, options: ReadHeadersOptions): WireMetadata {
  const headers = withLastOfRepeated(message.headers)
  const contractName = required(readText(headers, wireHeaders.contractName), wireHeaders.contractName)
  if (contractName.length > storeLimits.keyLength || contractName.includes('\0')) {
    const expected = `at most ${String(storeLimits.keyLength)} characters without NUL`
    throw new InboxIngressError(
      `expected ${expected} in header ${wireHeaders.contractName}, found ${String(contractName.length)} characters`,
      {
        deliveryFault: {
          part: 'headers',
          header: wireHeaders.contractName,
          expected,
          found: contractName.length,
        },
      },
    )
  }
  const version = readPositiveInteger(headers, wireHeaders.contractVersion)
  const contractVersion = required(version, wireHeaders.contractVersion)
  const id = (name: string): string | undefined => storableId(readLenientText(headers, name))
  const messageId = id(wireHeaders.messageId)
  const correlationId = id(wireHeaders.correlationId) ?? id(legacyHeaders.correlationId)
  const causationId = id(wireHeaders.causationId)
  const replayId = id(replayHeader)
  const sagaRequests = validRequests(readLenientText(headers, sagaRequestsHeader))
  const orderingKey = id(wireHeaders.orderingKey) ?? storableId(withoutMark(message.orderingKey))
  const visibility = visibilityOf(headers, options.nowMs)
  const trace = readTrace(headers)
  const application = applicationHeaders(message.headers)
  const metadata: Mutable<WireMetadata> = { contractName, contractVersion, headers: application.headers }
  // An unreadable due time makes the message due immediately rather than never. Count it as omitted, so that it is
  // logged.
  const isUnread = visibility === 'unreadable'
  const { inexactHeaders = [] } = message
  const omitted = application.omitted + (isUnread ? 1 : 0) + inexactHeaders.length
  if (inexactHeaders.length > 0) metadata.inexactHeaders = inexactHeaders
  if (omitted > 0) metadata.omittedHeaders = omitted
  if (messageId !== undefined) metadata.messageId = messageId
  if (correlationId !== undefined) metadata.correlationId = correlationId
  if (causationId !== undefined) metadata.causationId = causationId
  if (replayId !== undefined) metadata.replayId = replayId
  if (sagaRequests !== undefined) metadata.sagaRequests = sagaRequests
  if (readLenientText(headers, sendKeyHeader) === 'true') metadata.hasSendKey = true
  if (orderingKey !== undefined) metadata.orderingKey = orderingKey
  if (visibility !== undefined && !isUnread) metadata.visibility = visibility
  if (trace !== undefined) metadata.trace = trace
  if (!options.trustApplicationHeaders) return metadata
  // An unreadable tenant must throw instead of falling back to the unscoped partition.
  if (inexactHeaders.some((name) => name.toLowerCase() === wireHeaders.tenantId)) {
    const expected = 'text'
    throw new InboxIngressError(
      `expected ${expected} in header ${wireHeaders.tenantId}, found a number that may be rounded`,
      {
        deliveryFault: { part: 'headers', header: wireHeaders.tenantId, expected },
      },
    )
  }
  const tenantId = readText(headers, wireHeaders.tenantId)
  const idempotencyKey = id(wireHeaders.idempotencyKey)
  if (tenantId !== undefined) metadata.tenantId = tenantId
  if (idempotencyKey !== undefined) metadata.idempotencyKey = idempotencyKey
  return metadata
}

/**
 * Converts an id or key to a storable form. An overlong or unstorable one is replaced by its deterministic hash, which
 * preserves identity and ordering. A blank one counts as absent.
 */
export function storableId(text: string | undefined): string | undefined {
  if (text === undefined || text === '') return undefined
  if (text.length <= longestId && isStorableText(text)) return text
  // Hash as UTF-16: a lone surrogate has no UTF-8 encoding.
  return `sha256:${createHash('sha256').update(Buffer.from(text, 'utf16le')).digest('hex')}`
}

/** Stored keys have no byte order mark. */
function withoutMark(key: string | undefined): string | undefined {
  return key?.startsWith('\ufeff') === true ? key.slice(1) : key
}

/** Shorter than a store's key limit, to leave room for a prefix. */
const longestId = 400

/** Keeps the last value of each repeated LiteBus header. Copies the headers only if one is repeated, which is rare. */
function withLastOfRepeated(headers: Headers): Headers {
  let changed: Record<string, HeaderValue | undefined> | undefined
  for (const name in headers) {
    const value = headers[name]
    if (!Array.isArray(value) || !isListedHeader(name)) continue
    changed ??= { ...headers }
    changed[name] = (value as readonly HeaderValue[]).at(-1)
  }
  return changed ?? headers
}

function required<T>(value: T | undefined, name: string): T {
  if (value === undefined) {
    throw new InboxIngressError(
      `expected header ${name}, found none; publish with the LiteBus contract headers, or set contractOf to read messages of other senders`,
      {
        deliveryFault: {
          part: 'headers',
          header: name,
          expected: 'a value, or a contractOf that recognizes the message',
          found: 0,
        },
      },
    )
  }
  return value
}

/** The application headers of a delivery. */
interface ApplicationHeaders {
  /** The headers as text. */
  readonly headers: Record<string, string>
  /** Number of headers that exceed a bound or are not text. */
  readonly omitted: number
}

/** Converts the headers that are not reserved to text, in order, as far as the bounds allow. */
export function applicationHeaders(received: Headers): ApplicationHeaders {
  const headers: Record<string, string> = {}
  let omitted = 0
  let count = 0
  let total = 0
  for (const name in received) {
    const value = Object.hasOwn(received, name) ? received[name] : undefined
    if (value === undefined || isReservedHeader(name) || isBrokerHeader(name)) continue
    const text = boundedSize(name, value) === undefined ? undefined : headerText(value)
    if (value === null) continue
    // Tables, lists and bytes are longer as text.
    const size = text === undefined ? undefined : boundedSize(name, text)
    const fits =
      size !== undefined && count < headerBounds.maxHeaders && total + size <= headerBounds.maxTotalBytes
    if (!fits || text === undefined || !isStorableText(text) || !isStorableText(name)) {
      omitted += 1
      continue
    }
    headers[name] = text
    count += 1
    total += size
  }
  return { headers, omitted }
}
