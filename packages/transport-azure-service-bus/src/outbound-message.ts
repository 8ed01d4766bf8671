import { randomUUID } from 'node:crypto'
import type { ServiceBusMessage } from '@azure/service-bus'
import { wireHeaders, type Clock } from '@litebus/core'
import { defaultContentType, hopHeaders, type Mutable, type OutboundMessage } from '@litebus/core/adapter'
import { idFor, ownIdProperty, writeCarriedProperties } from './headers.ts'
import type { ServiceBusEntity } from './options.ts'
import { spreadSession } from './session-ids.ts'

/** A message as the SDK sends it. */
export function writeMessage(
  message: OutboundMessage,
  entity: ServiceBusEntity,
  clock: Clock,
): ServiceBusMessage {
  const { messageId, body, orderingKey, delayMs = 0 } = message
  const written: Mutable<ServiceBusMessage> = {
    // Bytes that are no Buffer of this realm would be sent as JSON.
    body: Buffer.isBuffer(body) ? body : Buffer.from(body.buffer, body.byteOffset, body.byteLength),
    messageId: idFor(idAtService(message, entity)),
    contentType: message.contentType ?? defaultContentType,
    applicationProperties: message.headers,
  }
  // The SDK can send every type that it reads, including those missing from its type declarations.
  if (message.typedHeaders !== undefined)
    written.applicationProperties = { ...message.headers, ...(message.typedHeaders as object) }
  // The Azure SDKs read the trace context from this property.
  const traceparent = message.headers[wireHeaders.traceparent]
  if (traceparent !== undefined)
    written.applicationProperties = { 'Diagnostic-Id': traceparent, ...written.applicationProperties }
  if (entity.sessions === true) written.sessionId = idFor(orderingKey ?? spreadSession(messageId))
  if (delayMs > 0) written.scheduledEnqueueTimeUtc = new Date(clock.now() + delayMs)
  if (message.brokerProperties !== undefined)
    Object.assign(written, writeCarriedProperties(message.brokerProperties))
  // The SDK rejects a partition key that differs from the session id.
  if (written.sessionId !== undefined && written.partitionKey !== undefined)
    written.partitionKey = written.sessionId
  // Subscription filters match on the subject.
  if (message.routingKey !== undefined) written.subject = message.routingKey
  if (written.messageId !== messageId) {
    written.applicationProperties = { ...written.applicationProperties, [ownIdProperty]: messageId }
  }
  return written
}

/**
 * The id for duplicate detection. A copy gets a new id unless the entity declares `deduplicates`: the original or
 * another copy may have passed through it, and with detection on, this copy would be confirmed and dropped.
 */
function idAtService(
  { messageId, deduplicationId, headers }: OutboundMessage,
  entity: ServiceBusEntity,
): string {
  if (deduplicationId === undefined) return messageId
  if (entity.deduplicates !== undefined) return entity.deduplicates ? deduplicationId : messageId
  const isCopy = hopHeaders.originDestination in headers || hopHeaders.redriveId in headers
  return isCopy ? randomUUID() : messageId
}
