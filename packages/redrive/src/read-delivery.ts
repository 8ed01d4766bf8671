import { isUtf8 } from 'node:buffer'
import { types as valueTypes } from 'node:util'
import { wireHeaders, type Headers, type HeaderValue, type InboundMessage } from '@litebus/core'
import { hopHeaders, readLenientText, type Delivery } from '@litebus/core/adapter'
import { definedOptions, failureCode, findHeader, isFailure, isStorableText } from '@litebus/core/internal'
import { messageIdOf, orderingKeyOf, redriveCopy } from '@litebus/delivery/internal'
import type { DeadLetter } from './dead-letter.ts'
import { fingerprintOf } from './fingerprint.ts'

/** Headers in which other programs record the origin of a dead letter, in order of preference. */
const origins = [
  'x-first-death-queue',
  'x-last-death-queue',
  'x-original-topic',
  'kafka_dlt-original-topic',
  'kafka_original-topic',
  'MT-Fault-InputAddress',
  'DeadLetterSource',
]

/** Headers that record the cause: codes, reasons and exception classes, never exception messages. */
const reasons = [
  hopHeaders.failureCode,
  'x-first-death-reason',
  'DeadLetterReason',
  'kafka_dlt-exception-cause-fqcn',
  'kafka_dlt-exception-fqcn',
  'x-exception-type',
  'MT-Fault-ExceptionType',
  'MT-Reason',
]

/** Headers that name the message type. */
const types = [
  wireHeaders.contractName,
  'ce_type',
  'cloudEvents:type',
  'cloudEvents_type',
  '__TypeId__',
  'type',
]

const times = [hopHeaders.lastFailureAt, 'MT-Fault-Timestamp']

/** `@litebus/consumer` sets it on a dead letter that it had to park without its body. */
const referenceHeader = 'litebus-dead-letter-reference'

/** The parent queue of a Service Bus dead-letter queue. Undefined for a subscription, whose topic also feeds others. */
function parentOf(source: string): string | undefined {
  const parent = /^(.+)\/\$deadletterqueue$/iu.exec(source)?.[1]
  return parent !== undefined && /\/subscriptions\//iu.test(parent) ? undefined : parent
}

/** Describes a delivery from a dead-letter place, whichever program parked it. Never throws. */
export function readDelivery(delivery: Delivery, place: string): DeadLetter {
  const { message } = delivery
  const { headers } = message
  const ownId = messageIdOf(delivery)
  // Without any id, `messageIdOf` generates a new one on each call; the fingerprint then identifies the dead letter.
  const isNamed = ownId === messageIdOf(delivery)
  const fingerprint = fingerprintOf(message)
  const messageId = isNamed ? ownId : `unnamed-${fingerprint.slice(0, 16)}`
  // Our own header has the name that the transport accepts; on SQS that may be a queue URL of another account.
  const origin = readLenientText(headers, hopHeaders.originDestination) ?? foreignOrigin(message)
  // In a log each record has a unique position, but a recreated log reuses positions.
  const { deliveryId = '', staysReadable = false } = delivery
  return definedOptions<DeadLetter>({
    // An id is not enough: one message can fail in two queues or come back, and other programs may use an id twice.
    letterId: JSON.stringify([messageId, fingerprint, ...(staysReadable ? [deliveryId] : [])]),
    place,
    messageId,
    // It is written to the audit as the target.
    origin: origin !== undefined && isStorableText(origin) ? origin : '',
    contract: firstText(headers, types) ?? typeProperty(message.brokerProperties) ?? '',
    failure: failureOf(headers),
    attempts: attemptsOf(headers) ?? delivery.deliveryCount ?? 1,
    bytes: message.body.byteLength,
    ...(staysReadable ? { staysReadable, ...positionOf(deliveryId) } : {}),
    isUnnamed: !isNamed || undefined,
    hasTypedHeaders: hasTypedHeaders(message) || undefined,
    firstFailureAt: readDate(headers, hopHeaders.firstFailureAt),
    ...timeOf(message),
    tenantId: readLenientText(headers, wireHeaders.tenantId),
    orderingKey: orderingKeyOf(delivery),
    correlationId: readLenientText(headers, wireHeaders.correlationId),
    redriveId: readLenientText(headers, hopHeaders.redriveId),
    reference: message.body.byteLength === 0 ? readLenientText(headers, referenceHeader) : undefined,
  })
}

function foreignOrigin({ headers, destination }: InboundMessage): string | undefined {
  const addressIn = (told: Headers): string | undefined =>
    firstText(told, origins) ?? deathOf(told)?.queue ?? republishedFrom(told)
  const address = addressIn(withoutDelays(headers)) ?? addressIn(headers) ?? parentOf(destination)
  return address === undefined ? undefined : lastSegment(address)
}

/**
 * RabbitMQ delays a message by letting it expire in another queue, which becomes its first `x-death` entry. Such
 * entries are only a last resort: redriven to that queue without its expiration, the message would stay there forever.
 */
function withoutDelays(headers: Headers): Headers {
  if (readLenientText(headers, 'x-first-death-reason') !== 'expired') return headers
  const deaths: unknown = findHeader(headers, 'x-death')
  const hasFailed = (death: HeaderValue): boolean => (death as Death | null)?.reason !== 'expired'
  return {
    ...Object.fromEntries(
      Object.entries(headers).filter(([name]) => !/^x-(?:first|last)-death-/u.test(name)),
    ),
    'x-death': Array.isArray(deaths) ? (deaths as readonly HeaderValue[]).filter(hasFailed) : [],
  }
}

/** When it was parked, or else the time of the message. */
function timeOf(message: InboundMessage): Pick<DeadLetter, 'deadSince' | 'sharesTimeWithCopies'> {
  const { headers, timestamp, brokerProperties } = message
  const parkedAt = times.map((name) => readDate(headers, name)).find(Boolean) ?? deathOf(headers)?.time
  if (parkedAt !== undefined) return { deadSince: parkedAt }
  if (timestamp === undefined) return {}
  const isCopied = brokerProperties?.['timestamp'] !== undefined
  return { deadSince: timestamp, ...(isCopied ? { sharesTimeWithCopies: true } : {}) }
}

/** Counts only the headers that a redrive copy keeps. */
function hasTypedHeaders(message: InboundMessage): boolean {
  // Omit the body, which `redriveCopy` would hash.
  const { typedHeaders = {} } = redriveCopy({ ...message, body: new Uint8Array() }, '', {
    destination: '',
    redriveId: '',
  })
  return Object.values(typedHeaders).some((value) => !(value instanceof Uint8Array && isUtf8(value)))
}

/** The delivery id of a record is `topic-partition-offset`. */
function positionOf(deliveryId: string): Pick<DeadLetter, 'partition' | 'offset'> {
  const found = /-(\d+)-(\d+)$/u.exec(deliveryId)
  return found === null ? {} : { partition: Number(found[1]), offset: Number(found[2]) }
}

/** Spring AMQP names exchange and routing key; only on the default exchange is that key the name of the queue. */
function republishedFrom(headers: Headers): string | undefined {
  return findHeader(headers, 'x-original-exchange') === ''
    ? readLenientText(headers, 'x-original-routingKey')
    : undefined
}

function failureOf(headers: Headers): DeadLetter['failure'] {
  const reasonIn = (told: Headers): string | undefined => firstText(told, reasons) ?? deathOf(told)?.reason
  const said = reasonIn(withoutDelays(headers)) ?? reasonIn(headers)
  const category = readLenientText(headers, hopHeaders.failureCategory)
  const code = said === undefined ? 'UNKNOWN' : codeOf(said)
  const named = { category, code }
  return isFailure(named) ? { category: named.category, code } : { category: 'UNKNOWN', code }
}

/** `org.shop.PaymentException` and `urn:message:Shop:Refused` become the last name in them. */
function codeOf(reason: string): string {
  const name = reason.split(/[.:/\\$]/u).findLast((part) => part !== '') ?? reason
  return failureCode(
    name
      .replaceAll(/([a-z\d])([A-Z])/g, '$1_$2')
      .replaceAll(/[^A-Za-z0-9]+/g, '_')
      .toUpperCase(),
  )
}

/** `rabbitmq://host/orders` names the queue at its end. */
function lastSegment(address: string): string {
  if (!address.includes('://')) return address
  const [path = ''] = address.split('?')
  return path.split('/').findLast((part) => part !== '') ?? address
}

interface Death {
  readonly queue?: string
  readonly reason?: string
  readonly time?: Date
}

/** The newest entry of RabbitMQ's `x-death` header, which is the first in the list. */
function deathOf(headers: Headers): Death | undefined {
  const list = findHeader(headers, 'x-death')
  if (!Array.isArray(list)) return undefined
  const [entry] = list as readonly HeaderValue[]
  if (typeof entry !== 'object' || entry === null) return undefined
  const { queue, reason, time } = entry as Readonly<Record<string, unknown>>
  return {
    ...(typeof queue === 'string' ? { queue } : {}),
    ...(typeof reason === 'string' ? { reason } : {}),
    ...(valueTypes.isDate(time) ? { time } : {}),
  }
}

function attemptsOf(headers: Headers): number | undefined {
  const text = readLenientText(headers, hopHeaders.retryAttempt)
  return text !== undefined && /^\d{1,9}$/.test(text) ? Number(text) : undefined
}

function readDate(headers: Headers, name: string): Date | undefined {
  const text = readLenientText(headers, name)
  if (text === undefined) return undefined
  const date = new Date(text)
  return Number.isNaN(date.getTime()) ? undefined : date
}

function typeProperty(properties: Readonly<Record<string, string | number>> | undefined): string | undefined {
  const type = properties?.['type']
  return typeof type === 'string' ? type : undefined
}

function firstText(headers: Headers, names: readonly string[]): string | undefined {
  return names.map((name) => readLenientText(headers, name)).find((text) => text !== undefined)
}
