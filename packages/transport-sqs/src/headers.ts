import type { Message, MessageAttributeValue } from '@aws-sdk/client-sqs'
import { wireHeaders, type HeaderValue, type InboundMessage } from '@litebus/core'
import {
  defaultContentType,
  readLenientText,
  type Mutable,
  type OutboundMessage,
} from '@litebus/core/adapter'
import { bodyText, isCarriedText } from './text.ts'

/** Most attributes of one message. */
const maxQueueAttributes = 10

/** Longest header name that every reader accepts. */
const maxNameBytes = 255

/**
 * JSON attribute for everything without its own attribute: `{ "headers": { … }, "messageId": …, "contentType": … }`.
 */
export const packedAttribute = 'litebus-packed'

const contentTypeAttribute = 'content-type'

/** Prefix of the broker property that records an attribute's type, unless the type is `String`. */
const typeProperty = 'sqs-type:'

/** Stands in for an empty body, which SQS refuses; base64 decoders ignore a space. */
const noBytes = ' '

/** Headers that other consumers look for; they have priority for an attribute of their own. */
const first: readonly string[] = [
  wireHeaders.messageId,
  wireHeaders.contractName,
  wireHeaders.contractVersion,
  wireHeaders.traceparent,
  wireHeaders.correlationId,
  wireHeaders.tenantId,
]

/** A body and attributes, with the bytes that SQS counts. */
export interface WrittenMessage {
  /** Text of the body. */
  readonly body: string
  /** At most ten. */
  readonly attributes: Record<string, MessageAttributeValue>
  /** Body, names, types and values. */
  readonly bytes: number
}

interface Packed {
  headers?: Record<string, string>
  messageId?: string
  contentType?: string
}

/** Writes a message; undefined where a header or the id could not be read again. */
export function writeMessage(
  message: OutboundMessage,
  maxAttributes: number = maxQueueAttributes,
): WrittenMessage | undefined {
  const { headers, messageId, deduplicationId, contentType, body } = message
  if (!messageId.isWellFormed() || !isOptionalText(contentType) || !isOptionalText(deduplicationId))
    return undefined
  const packed: Packed = {}
  const named = new Map<string, string>()
  const typed = typedAttributes(message)
  const packHeader = (name: string, value: string): void => {
    // No prototype, so that names such as `__proto__` are ordinary keys.
    packed.headers ??= Object.create(null) as Record<string, string>
    packed.headers[name] = value
  }
  for (const name of Object.keys(headers)) {
    const value: unknown = headers[name]
    if (typeof value !== 'string' || !value.isWellFormed() || !isName(name)) return undefined
    if (isAttributeName(name) && (isCarriedText(value) || typed?.has(name) === true)) named.set(name, value)
    else packHeader(name, value)
  }
  carryProperty(named, packed, { name: wireHeaders.messageId, property: 'messageId', value: messageId })
  if (contentType !== undefined && (contentType !== defaultContentType || contentTypeAttribute in headers))
    carryProperty(named, packed, { name: contentTypeAttribute, property: 'contentType', value: contentType })

  const text = bodyText(body)
  // Attributes available for headers; a base64 body needs one for its content encoding.
  const room = text === undefined ? maxAttributes - 1 : maxAttributes
  if (named.size + (isEmpty(packed) ? 0 : 1) > room) {
    const names = [...first.filter((name) => named.has(name)), ...(typed?.keys() ?? []), ...named.keys()]
    const kept = new Set([...new Set(names)].slice(0, room - 1))
    for (const [name, value] of named) {
      if (kept.has(name)) continue
      named.delete(name)
      packHeader(name, value)
    }
  }
  if (text === undefined) named.set(wireHeaders.contentEncoding, 'base64')
  if (!isEmpty(packed)) named.set(packedAttribute, jsonOf(packed))
  return sized(text ?? (body.byteLength === 0 ? noBytes : base64Of(body)), named, typed)
}

/** The attributes of a copy that keep their original types, provided that their values still fit those types. */
function typedAttributes({
  headers,
  typedHeaders,
  brokerProperties,
}: OutboundMessage): ReadonlyMap<string, MessageAttributeValue> | undefined {
  if (typedHeaders === undefined && brokerProperties === undefined) return undefined
  const typed = new Map<string, MessageAttributeValue>()
  for (const [name, text] of Object.entries(headers)) {
    if (!isAttributeName(name)) continue
    const type = String(brokerProperties?.[typeProperty + name] ?? '')
    const value = typedHeaders?.[name]
    if (value instanceof Uint8Array && value.byteLength > 0)
      typed.set(name, { DataType: type.startsWith('Binary') ? type : 'Binary', BinaryValue: value })
    else if (
      isCarriedText(text) &&
      (type.startsWith('String') || (type.startsWith('Number') && Number.isFinite(Number(text))))
    )
      typed.set(name, { DataType: type, StringValue: text })
  }
  return typed
}

/**
 * Stores a message property as an attribute, or packs it if an application header has that name or SQS would refuse the
 * value.
 */
function carryProperty(
  named: Map<string, string>,
  packed: Packed,
  { name, property, value }: { name: string; property: 'messageId' | 'contentType'; value: string },
): void {
  const taken = named.get(name) ?? packed.headers?.[name]
  if (taken === value) return
  if (taken === undefined && isCarriedText(value)) named.set(name, value)
  else packed[property] = value
}

function sized(
  body: string,
  named: ReadonlyMap<string, string>,
  typed: ReadonlyMap<string, MessageAttributeValue> | undefined,
): WrittenMessage {
  const attributes: Record<string, MessageAttributeValue> = {}
  let bytes = Buffer.byteLength(body)
  for (const [name, value] of named) {
    const attribute = typed?.get(name) ?? { DataType: 'String', StringValue: value }
    attributes[name] = attribute
    bytes +=
      name.length +
      Buffer.byteLength(attribute.DataType ?? '') +
      Buffer.byteLength(attribute.BinaryValue ?? value)
  }
  return { body, attributes, bytes }
}

function isEmpty({ headers, messageId, contentType }: Packed): boolean {
  return headers === undefined && messageId === undefined && contentType === undefined
}

/** Also escapes U+FFFE and U+FFFF; `JSON.stringify` already escapes control characters. */
function jsonOf(packed: Packed): string {
  return JSON.stringify(packed).replaceAll(
    /[\uFFFE\uFFFF]/gu,
    (character) => `\\u${character.charCodeAt(0).toString(16)}`,
  )
}

/** JavaScript callers may pass any value. */
function isOptionalText(value: unknown): boolean {
  return value === undefined || (typeof value === 'string' && value.isWellFormed())
}

function isName(name: string): boolean {
  return name !== '' && name.isWellFormed() && Buffer.byteLength(name) <= maxNameBytes
}

/** Attribute names that SQS accepts, except the two reserved by this transport and `__proto__`. */
function isAttributeName(name: string): boolean {
  return (
    /^(?!\.)(?!.*\.\.)(?!aws\.)(?!amazon\.)[\w.-]+(?<!\.)$/iu.test(name) &&
    name !== packedAttribute &&
    name !== wireHeaders.contentEncoding &&
    name !== '__proto__'
  )
}

function base64Of(body: Uint8Array): string {
  return Buffer.from(body.buffer, body.byteOffset, body.byteLength).toString('base64')
}

/** The parts of an SQS message set by its publisher. Reading them never throws. */
export type ReadMessage = Pick<
  InboundMessage,
  'body' | 'headers' | 'messageId' | 'contentType' | 'brokerProperties'
>

/** Reads body and attributes, also those of other publishers. */
export function readMessage({
  Body: text = '',
  MessageAttributes: attributes = {},
  Attributes: system,
}: Message): ReadMessage {
  const packed = unpack(attributes[packedAttribute]?.StringValue)
  const isEncoded = attributes[wireHeaders.contentEncoding]?.StringValue === 'base64'
  const headers: Record<string, HeaderValue> = {}
  let types: Record<string, string> | undefined
  for (const name of Object.keys(attributes)) {
    const attribute = attributes[name]
    if (
      attribute === undefined ||
      (name === packedAttribute && packed !== undefined) ||
      (isEncoded && name === wireHeaders.contentEncoding)
    )
      continue
    setOwn(headers, name, attribute.BinaryValue ?? attribute.StringValue ?? '')
    const { DataType = 'String' } = attribute
    if (DataType !== 'String') types = { ...types, [typeProperty + name]: DataType }
  }
  if (packed?.headers !== undefined)
    for (const [name, value] of Object.entries(packed.headers)) setOwn(headers, name, value)
  if (system?.AWSTraceHeader !== undefined) headers['AWSTraceHeader'] ??= system.AWSTraceHeader
  const read: Mutable<ReadMessage> = { body: Buffer.from(text, isEncoded ? 'base64' : 'utf8'), headers }
  const messageId = packed?.messageId ?? readLenientText(headers, wireHeaders.messageId)
  const implied = messageId === undefined ? undefined : defaultContentType
  const contentType = packed?.contentType ?? readLenientText(headers, contentTypeAttribute) ?? implied
  if (messageId !== undefined) read.messageId = messageId
  if (contentType !== undefined) read.contentType = contentType
  if (types !== undefined) read.brokerProperties = types
  return read
}

/** Parses the packed attribute. Undefined if it is not in our format; it is then treated as an ordinary header. */
function unpack(text: string | undefined): Packed | undefined {
  if (text === undefined) return undefined
  try {
    const { headers = {}, messageId, contentType } = JSON.parse(text) as Readonly<Record<string, unknown>>
    if (typeof headers !== 'object' || headers === null) return undefined
    const texts = Object.entries(headers).filter(([, value]) => typeof value === 'string')
    const packed: Packed = { headers: Object.fromEntries(texts) }
    if (typeof messageId === 'string') packed.messageId = messageId
    if (typeof contentType === 'string') packed.contentType = contentType
    return packed
  } catch {
    return undefined
  }
}

/** Sets an own property; plain assignment to `__proto__` would change the prototype. */
function setOwn(target: Record<string, HeaderValue>, name: string, value: HeaderValue): void {
  if (name === '__proto__')
    Object.defineProperty(target, name, { value, enumerable: true, configurable: true, writable: true })
  else target[name] = value
}
