import type { ServiceBusReceivedMessage } from '@azure/service-bus'
import type { InboundMessage } from '@litebus/core'
import { shortLived, type DeliveryFacts, type Mutable } from '@litebus/core/adapter'
import { readBody } from './body.ts'
import { isDeadLetterPath, isReadOnlyPath } from './entity-path.ts'
import { ownIdProperty, readCarriedProperties, readHeaders } from './headers.ts'
import { isSpreadSession } from './session-ids.ts'

/** Reads a delivery. Never throws, whatever its publisher sent. */
export function readDelivery(received: ServiceBusReceivedMessage, source: string): DeliveryFacts {
  const message: Mutable<InboundMessage> = shortLived({
    destination: source,
    body: readBody(received),
    headers: readHeaders(received),
  })
  const messageId = textOf(received.applicationProperties?.[ownIdProperty]) ?? textOf(received.messageId)
  const { contentType, sessionId, enqueuedTimeUtc, deadLetterSource } = received
  const isInSubQueue = isDeadLetterPath(source)
  const brokerProperties = readCarriedProperties(received, isInSubQueue || deadLetterSource !== undefined)
  // The origin of a forwarded dead letter, unless it is a subscription, to which nothing can be sent.
  if (typeof deadLetterSource === 'string' && !isInSubQueue && !isReadOnlyPath(deadLetterSource))
    message.headers = { ...message.headers, DeadLetterSource: deadLetterSource }
  if (messageId !== undefined) message.messageId = messageId
  if (contentType !== undefined) message.contentType = contentType
  if (sessionId !== undefined && !isSpreadSession(sessionId)) message.orderingKey = sessionId
  if (enqueuedTimeUtc !== undefined) message.timestamp = enqueuedTimeUtc
  if (brokerProperties !== undefined) message.brokerProperties = brokerProperties
  // The service counts failed deliveries, so its count is 0 on the first delivery.
  const deliveryCount = (received.deliveryCount ?? 0) + 1
  return {
    message,
    deliveryId: messageId ?? placeOf(received),
    redelivered: deliveryCount > 1,
    deliveryCount,
  }
}

/**
 * Identifies a message without an id by sequence number and enqueue time. A recreated entity reuses sequence numbers,
 * but with different times.
 */
function placeOf({ sequenceNumber, enqueuedTimeUtc }: ServiceBusReceivedMessage): string {
  return `${String(sequenceNumber)}-${String(enqueuedTimeUtc?.getTime() ?? 0)}`
}

function textOf(value: unknown): string | undefined {
  if (typeof value === 'string') return value === '' ? undefined : value
  if (typeof value === 'number') return String(value)
  return value instanceof Uint8Array ? Buffer.from(value).toString('hex') : undefined
}
