import { wireHeaders, type HeaderValue, type InboundMessage } from '@litebus/core'
import { defaultContentType, textOf, type Mutable, type OutboundMessage } from '@litebus/core/adapter'
import type { FetchedHeader, FetchedRecord, ProducedRecord } from './driver.ts'

/** Headers that carry the message properties for which Kafka has no field. */
const carried = { messageId: 'message-id', contentType: 'content-type' } as const

/** Alternative names, used when the application has a header of the usual name, which is delivered unchanged. */
const reserved = { messageId: 'kafka-message-id', contentType: 'kafka-content-type' } as const

/**
 * Marks a record with a null value (a tombstone in a compacted topic), whose body is otherwise indistinguishable from
 * an empty value. A message published with this header and an empty body becomes a tombstone.
 */
export const tombstoneHeader = 'kafka-tombstone'

/** Longest header name that every reader can accept. */
const maxNameBytes = 255
const headerOverheadBytes = 8
const binaryKey = 'kafka-key:base64:'

/** Headers of a record, with the bytes that they have in it before compression. */
interface WrittenHeaders {
  /** Values by name. */
  readonly headers: ProducedRecord['headers']
  /** Bytes of all of them. */
  readonly bytes: number
}

/** Writes the headers of a message; undefined where one of them could not be carried, or not be read again. */
type WriteRecordHeaders = (message: OutboundMessage) => WrittenHeaders | undefined

/** Maximum number of validated header names to cache; services typically use only a few. */
const rememberedNames = 1000

/** Creates a header writer that caches validated names, since nearly all messages use the same ones. */
export function createHeaderWriter(): WriteRecordHeaders {
  const bytesOfNames = new Map<string, number>()
  const bytesOf = (name: string): number | undefined => {
    const known = bytesOfNames.get(name)
    if (known !== undefined) return known
    if (!isName(name)) return undefined
    const bytes = headerOverheadBytes + Buffer.byteLength(name)
    if (bytesOfNames.size < rememberedNames) bytesOfNames.set(name, bytes)
    return bytes
  }
  return (message) => {
    const { headers: given, messageId, contentType = defaultContentType } = message
    const headers: Record<string, string> = {}
    let bytes = 0
    const add = (name: string, value: unknown): boolean => {
      const nameBytes = bytesOf(name)
      if (nameBytes === undefined || !isText(value)) return false
      setOwn(headers, name, value)
      bytes += nameBytes + Buffer.byteLength(value)
      return true
    }
    if (!Object.hasOwn(given, carried.contentType)) {
      if (!add(carried.contentType, contentType)) return undefined
    } else if (message.contentType !== undefined && !add(reserved.contentType, contentType)) return undefined
    const ownId = given[wireHeaders.messageId]
    if (ownId !== messageId) {
      const hasName = Object.hasOwn(given, carried.messageId)
      if (!hasName && !add(carried.messageId, messageId)) return undefined
      if ((hasName || ownId !== undefined) && !add(reserved.messageId, messageId)) return undefined
    }
    for (const name of Object.keys(given)) {
      if (name === tombstoneHeader || name === reserved.messageId || name === reserved.contentType) continue
      if (!add(name, given[name])) return undefined
    }
    return message.typedHeaders === undefined
      ? { headers, bytes }
      : withBytes({ headers, bytes }, message.typedHeaders)
  }
}

/** Writes binary and repeated headers as they were received. Their text was counted, and is no shorter than they are. */
function withBytes(written: WrittenHeaders, typed: Readonly<Record<string, HeaderValue>>): WrittenHeaders {
  const headers = { ...written.headers }
  let { bytes } = written
  for (const [name, value] of Object.entries(typed)) {
    const values: readonly unknown[] = Array.isArray(value) ? value : [value]
    if (!Object.hasOwn(headers, name) || !values.every((one) => one instanceof Uint8Array)) continue
    setOwn(
      headers,
      name,
      value instanceof Uint8Array ? Buffer.from(value) : values.map((one) => Buffer.from(one)),
    )
    bytes += (values.length - 1) * (headerOverheadBytes + Buffer.byteLength(name))
  }
  return { headers, bytes }
}

function isName(name: string): boolean {
  // UTF-8 needs at most three bytes per UTF-16 code unit.
  const fits = name.length * 3 <= maxNameBytes || Buffer.byteLength(name) <= maxNameBytes
  return name !== '' && fits && isText(name)
}

/** Half a surrogate pair has no bytes in UTF-8. */
function isText(value: unknown): value is string {
  return typeof value === 'string' && value.isWellFormed()
}

type ReadRecordHeaders = Pick<InboundMessage, 'headers' | 'messageId' | 'contentType'>

/** Reads the headers of a record. Never throws, whatever a producer wrote. */
export function readRecordHeaders({
  headers,
  value,
}: Pick<FetchedRecord, 'headers' | 'value'>): ReadRecordHeaders {
  const read: Record<string, HeaderValue> = {}
  const givenId = lastText(headers[carried.messageId])
  const reservedId = lastText(headers[reserved.messageId])
  const ownId = lastText(headers[wireHeaders.messageId])
  const contentType = lastText(headers[reserved.contentType]) ?? lastText(headers[carried.contentType])
  // Headers that only carry message properties are hidden from the application's headers.
  const hidesId = reservedId === undefined ? ownId === undefined : reservedId === givenId
  const hidesType = headers[reserved.contentType] === undefined
  for (const name in headers) {
    const header = Object.hasOwn(headers, name) ? headers[name] : undefined
    if (header === undefined || name === reserved.messageId || name === reserved.contentType) continue
    if ((hidesId && name === carried.messageId) || (hidesType && name === carried.contentType)) continue
    setOwn(read, name, isList(header) ? header.map(bytesOf) : bytesOf(header))
  }
  if (value === null) read[tombstoneHeader] = 'true'
  const messageId = reservedId ?? ownId ?? givenId
  const result: Mutable<ReadRecordHeaders> = { headers: read }
  if (messageId !== undefined) result.messageId = messageId
  if (contentType !== undefined) result.contentType = contentType
  return result
}

/** Sets an own property; plain assignment to `__proto__` would change the prototype. */
function setOwn<T>(target: Record<string, T>, name: string, value: T): void {
  if (name === '__proto__')
    Object.defineProperty(target, name, { value, enumerable: true, configurable: true, writable: true })
  else target[name] = value
}

function isList(header: FetchedHeader | readonly FetchedHeader[]): header is readonly FetchedHeader[] {
  return Array.isArray(header)
}

function bytesOf(header: FetchedHeader): Uint8Array | null {
  return typeof header === 'string' ? Buffer.from(header) : header
}

/** If a header is repeated, the last value wins, as in other clients. */
function lastText(header: FetchedRecord['headers'][string]): string | undefined {
  if (header === undefined) return undefined
  const last = isList(header) ? header.at(-1) : header
  const text = last === undefined || last === null ? undefined : textOf(last)
  return text === '' ? undefined : text
}

/** Key of a record: the ordering key, in UTF-8. */
export function writeKey(orderingKey: string | undefined): Uint8Array | null {
  if (orderingKey === undefined) return null
  if (orderingKey.startsWith(binaryKey)) return Buffer.from(orderingKey.slice(binaryKey.length), 'base64')
  return Buffer.from(orderingKey)
}

/** Ordering key of a record; a key that is not text becomes a text that {@link writeKey} turns into the same bytes. */
export function readKey(key: Uint8Array | null): string | undefined {
  if (key === null || key.byteLength === 0) return undefined
  const text = textOf(key)
  if (text?.includes('\0') !== false) return `${binaryKey}${Buffer.from(key).toString('base64')}`
  // Decoding drops a byte order mark, without which a copy would go to another partition.
  return key[0] === 0xef && key[1] === 0xbb && key[2] === 0xbf ? `\ufeff${text}` : text
}
