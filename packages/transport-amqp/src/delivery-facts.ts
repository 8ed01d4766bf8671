import type { Headers } from '@litebus/core'
import type { DeliveryFacts } from '@litebus/core/adapter'
import { readCarriedProperties } from './carried-properties.ts'
import type { AmqpDriverMessage } from './driver.ts'
import { readHeaders, readTimestamp } from './headers.ts'
import { deliveryFields, type WithDeliveryFields } from './span-attributes.ts'
import type { AmqpQueue } from './topology/topology.ts'

/** Reads a delivery. Never throws, whatever the publisher put into it. */
export function readDelivery(
  message: AmqpDriverMessage,
  source: string,
  kind: AmqpQueue['kind'],
): DeliveryFacts & WithDeliveryFields {
  const { properties, fields } = message
  const inexactHeaders: string[] = []
  const headers = readHeaders(message, inexactHeaders)
  const messageId = textOf(properties.messageId)
  const contentType = textOf(properties.contentType)
  const timestamp = readTimestamp(properties.timestamp)
  const brokerProperties = readCarriedProperties(properties)
  const deliveryCount = countOf(fields.redelivered, headers, kind)
  return {
    [deliveryFields]: fields,
    redelivered: fields.redelivered,
    ...(messageId === undefined ? {} : { deliveryId: messageId }),
    ...(deliveryCount === undefined ? {} : { deliveryCount }),
    message: {
      destination: source,
      body: message.content,
      headers,
      ...(inexactHeaders.length === 0 ? {} : { inexactHeaders }),
      ...(messageId === undefined ? {} : { messageId }),
      ...(contentType === undefined ? {} : { contentType }),
      ...(timestamp === undefined ? {} : { timestamp }),
      ...(brokerProperties === undefined ? {} : { brokerProperties }),
    },
  }
}

/**
 * Quorum queues count requeues in `x-delivery-count` from the second delivery on; since 4.3 it counts only failures,
 * and `x-acquired-count` counts all. The broker never sets them on a first delivery, so a value there came from another
 * queue.
 */
function countOf(redelivered: boolean, headers: Headers, kind: AmqpQueue['kind']): number | undefined {
  if (kind === 'classic') return undefined
  if (!redelivered) return kind === 'quorum' ? 1 : undefined
  const counts = [headers['x-delivery-count'], headers['x-acquired-count']].filter(
    (count): count is number => typeof count === 'number' && Number.isSafeInteger(count) && count >= 0,
  )
  return counts.length === 0 ? undefined : Math.max(...counts) + 1
}

function textOf(value: unknown): string | undefined {
  return typeof value === 'string' && value !== '' ? value : undefined
}
