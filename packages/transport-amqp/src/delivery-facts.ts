import type { Headers } from '@litebus/core'
import { hopHeaders, readLenientText, type DeliveryFacts } from '@litebus/core/adapter'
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
      routingKey: firstRoutingKey(fields, headers),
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
 * A copy names the key of its original in a header, and the broker lists the earlier routes of a dead letter in `x-death`, newest
 * first. An application may pass such headers on to a new message, so they count only on the paths of copies and dead letters.
 */
function firstRoutingKey({ exchange, routingKey }: AmqpDriverMessage['fields'], headers: Headers): string {
  const deaths = headers['x-death']
  const wasMoved = Array.isArray(deaths) || readLenientText(headers, hopHeaders.deadLetter) === 'true'
  if (exchange !== '' && !wasMoved) return routingKey
  const copied = headers[hopHeaders.routingKey]
  if (typeof copied === 'string') return copied
  const first = Object(Array.isArray(deaths) ? deaths.at(-1) : undefined) as Headers
  const keys = first['routing-keys']
  return first['exchange'] !== '' && Array.isArray(keys) && typeof keys[0] === 'string' ? keys[0] : routingKey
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
