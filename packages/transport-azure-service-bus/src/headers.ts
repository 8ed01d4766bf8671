import { createHash } from 'node:crypto'
import type { ServiceBusMessage, ServiceBusReceivedMessage } from '@azure/service-bus'
import type { Headers, HeaderValue } from '@litebus/core'
import type { BrokerProperties, OutboundMessage } from '@litebus/core/adapter'

/** Longest id of a message or session. */
const maxIdLength = 128
/** Longest property name. Same as in AMQP 0-9-1, so that headers valid here are valid there. */
const maxNameBytes = 255
/** Carries the original id when `messageId` is used for duplicate detection or is a digest. */
export const ownIdProperty = 'litebus-own-message-id'
/** Encoding overhead per message: sections, types and sizes. */
const fixedBytes = 512
const bytesOfEach = 12
/** Size limits for one property, and for all properties including the service's own. */
const maxPropertyBytes = 32 * 1024
const maxHeaderBytes = 64 * 1024

/** Bytes that a message takes at most; undefined where an id or a header cannot be carried. */
export function carriedBytes({
  destination,
  messageId,
  orderingKey = '',
  headers,
  body,
}: OutboundMessage): number | undefined {
  if (!messageId.isWellFormed() || !orderingKey.isWellFormed() || !destination.isWellFormed())
    return undefined
  let bytes = fixedBytes + (messageId.length > maxIdLength ? Buffer.byteLength(messageId) : 0)
  for (const name in headers) {
    if (!Object.hasOwn(headers, name)) continue
    const value: unknown = headers[name]
    if (typeof value !== 'string' || !value.isWellFormed() || !isName(name)) return undefined
    const size = bytesOfEach + Buffer.byteLength(name) + Buffer.byteLength(value)
    if (size > maxPropertyBytes) return undefined
    bytes += size
  }
  return bytes > maxHeaderBytes ? undefined : bytes + body.byteLength
}

/** A message or session id that the service accepts: an id that is too long is replaced by its digest. */
export function idFor(id: string): string {
  return id.length <= maxIdLength
    ? id
    : `litebus-sha256-${createHash('sha256').update(id).digest('base64url')}`
}

function isName(name: string): boolean {
  if (name === '' || !name.isWellFormed()) return false
  // UTF-8 needs at most three bytes per UTF-16 code unit.
  return name.length * 3 <= maxNameBytes || Buffer.byteLength(name) <= maxNameBytes
}

/** Headers of a delivery: its application properties, whatever their types. */
export function readHeaders({
  applicationProperties = {},
}: Pick<ServiceBusReceivedMessage, 'applicationProperties'>): Headers {
  const given = applicationProperties as Readonly<Record<string, HeaderValue>>
  if (!Object.hasOwn(given, ownIdProperty)) return given
  const headers = { ...given }
  Reflect.deleteProperty(headers, ownIdProperty)
  return headers
}

/** Properties that a copy of a message keeps, by their names in the SDK. */
const carried = [
  'correlationId',
  'subject',
  'to',
  'replyTo',
  'replyToSessionId',
] as const satisfies readonly (keyof ServiceBusMessage)[]

/** A dead letter also keeps its session and partition, since a redrive does not know whether its target needs them. */
const carriedByDeadLetter = [...carried, 'sessionId', 'partitionKey'] as const

/** The properties that copies of a delivery must keep; undefined if there are none. */
export function readCarriedProperties(
  message: ServiceBusReceivedMessage,
  isDeadLetter: boolean,
): BrokerProperties | undefined {
  let found: Record<string, string | number> | undefined
  for (const name of isDeadLetter ? carriedByDeadLetter : carried) {
    const value = message[name]
    if (typeof value === 'string' || typeof value === 'number') (found ??= {})[name] = value
  }
  return found
}

/** Converts carried properties for the SDK, for publishing a copy. */
export function writeCarriedProperties(given: BrokerProperties): Partial<ServiceBusMessage> {
  return Object.fromEntries(
    carriedByDeadLetter.flatMap((name) => (given[name] === undefined ? [] : [[name, given[name]]])),
  )
}
