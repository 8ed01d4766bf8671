import type { HeaderValue } from '@litebus/core'
import type { OutboundMessage } from '@litebus/core/adapter'
import type { AmqpDriverMessage } from './driver.ts'
import { valueBytes } from './typed-headers.ts'

/** Longest short string of the protocol: header names, ids, routing keys. */
const maxShortStringBytes = 255
/**
 * Maximum size of an encoded header table. The client encodes it into a 64 KiB buffer; older versions truncate longer
 * tables, and the broker then closes the connection.
 */
export const maxHeaderTableBytes = 60_000
/** Headers that the broker expects to be lists: a string value makes it close the channel. */
const brokerHeaders: ReadonlySet<string> = new Set(['CC', 'BCC', 'x-death'])

/** Maximum UTF-8 bytes per UTF-16 code unit, so that short strings can be checked without encoding them. */
const maxBytesPerCharacter = 3

/**
 * Size of body and headers; undefined if sending the ids or headers would close the channel. Small header tables are
 * estimated with an upper bound.
 */
export function carriedBytes(message: OutboundMessage): number | undefined {
  const { destination, messageId, routingKey = '', contentType = '', headers, body } = message
  const areShort =
    isShortString(destination) &&
    isShortString(messageId) &&
    isShortString(routingKey) &&
    isShortString(contentType)
  if (!areShort) return undefined
  let characters = 0
  let count = 0
  for (const name of Object.keys(headers)) {
    const value: unknown = headers[name]
    if (name === '' || !isShortString(name) || typeof value !== 'string' || brokerHeaders.has(name)) {
      return undefined
    }
    characters += name.length + value.length
    count += 1
  }
  const most = 4 + 6 * count + characters * maxBytesPerCharacter
  const bytes =
    most <= roughlyMeasuredBytes && message.typedHeaders === undefined ? most : headerTableBytes(message)
  return bytes > maxHeaderTableBytes ? undefined : body.byteLength + bytes
}

/** Header tables up to this size are only estimated; the error is negligible against the message size limit. */
const roughlyMeasuredBytes = 1024

/** Size of the encoded header table. The caller has checked that `headers` holds only strings. */
export function headerTableBytes({ headers, typedHeaders }: OutboundMessage): number {
  let bytes = 4
  for (const [name, value] of Object.entries({ ...headers, ...typedHeaders })) {
    bytes += 1 + Buffer.byteLength(name) + valueBytes(value)
  }
  return bytes
}

/**
 * Ill-formed text is refused: it would be altered in transit, so a returned message could not be matched to its
 * publish.
 */
export function isShortString(text: unknown): boolean {
  if (typeof text !== 'string' || !text.isWellFormed()) return false
  return (
    text.length * maxBytesPerCharacter <= maxShortStringBytes ||
    Buffer.byteLength(text) <= maxShortStringBytes
  )
}

/** Deepest nesting of tables and lists that is read; what is deeper becomes null. */
const maxDepth = 16

/**
 * Reads any publisher's header table, converting every AMQP type to a header value. Never throws.
 *
 * @param omitted - Receives the names of the headers whose exact values are unknown.
 */
export function readHeaders(
  message: AmqpDriverMessage,
  omitted?: string[],
): Readonly<Record<string, HeaderValue>> {
  // A copy is several times cheaper than a new table, and most values are text, which stays as it is.
  const table: Record<string, unknown> = { ...message.properties.headers }
  for (const name of Object.keys(table)) {
    const value = table[name]
    if (typeof value === 'string') continue
    const read = readValue(value, 1)
    table[name] = read
    if (!mayBeRounded(read)) continue
    Reflect.deleteProperty(table, name)
    omitted?.push(name)
  }
  return table as Record<string, HeaderValue>
}

/**
 * amqplib decodes a 64-bit integer as a number, and keeps neither its bytes nor its type. From 2⁵³ to 2⁶³, that number may be another id,
 * and cannot be told from an exact double.
 */
function mayBeRounded(value: unknown): boolean {
  if (typeof value === 'object' && value !== null)
    return !(value instanceof Uint8Array) && Object.values(value).some(mayBeRounded)
  return typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER && Math.abs(value) <= 2 ** 63
}

function readValue(value: unknown, depth: number): HeaderValue {
  switch (typeof value) {
    case 'number':
    case 'string':
    case 'bigint':
    case 'boolean':
      return value
    case 'object':
      return value === null || depth > maxDepth ? null : readObject(value, depth)
    default:
      return null
  }
}

function readObject(value: object, depth: number): HeaderValue {
  if (value instanceof Uint8Array) return Uint8Array.from(value)
  if (Array.isArray(value)) return value.map((item: unknown) => readValue(item, depth + 1))
  // The client marks the types that JavaScript does not have: { '!': 'timestamp', value }.
  const { '!': type, value: inner } = value as { readonly '!'?: unknown; readonly value?: unknown }
  if (type === 'timestamp') return readTimestamp(inner) ?? null
  if (type === 'decimal') return readDecimal(inner)
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, readValue(item, depth + 1)]))
}

/** Converts seconds since the epoch to a date; undefined if invalid. */
export function readTimestamp(value: unknown): Date | undefined {
  if (typeof value !== 'number') return undefined
  const date = new Date(value * 1000)
  return Number.isNaN(date.getTime()) ? undefined : date
}

function readDecimal(value: unknown): HeaderValue {
  const { places, digits } = (value ?? {}) as { readonly places?: unknown; readonly digits?: unknown }
  return typeof places === 'number' && typeof digits === 'number' ? digits / 10 ** places : null
}
