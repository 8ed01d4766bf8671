/* The attributes that the semantic conventions of OpenTelemetry for RabbitMQ add to spans. */
import type { Delivery, OutboundMessage } from '@litebus/core/adapter'
import type { AmqpDriverMessage } from './driver.ts'
import { waitingPlace } from './topology/delay-queues.ts'
import type { AmqpTopology } from './topology/topology.ts'

type Attributes = Readonly<Record<string, string | number>>

/** The key under which a delivery keeps its AMQP fields. They are not part of the port. */
export const deliveryFields: unique symbol = Symbol('deliveryFields')

/** A delivery of this transport. */
export interface WithDeliveryFields {
  readonly [deliveryFields]?: AmqpDriverMessage['fields']
}

/** A message without a routing key goes through the default exchange, where the name of its queue is the key. */
export function sendAttributes(topology: AmqpTopology, message: OutboundMessage | undefined): Attributes {
  if (message === undefined) return {}
  return routingKeyAttribute(message.routingKey ?? waitingPlace(topology, message) ?? message.destination)
}

/** The routing key and delivery tag with which the broker delivered a message. */
export function deliveryAttributes(delivery: Delivery & WithDeliveryFields): Attributes {
  const fields = delivery[deliveryFields]
  if (fields === undefined) return {}
  return {
    ...routingKeyAttribute(fields.routingKey),
    'messaging.rabbitmq.message.delivery_tag': fields.deliveryTag,
  }
}

function routingKeyAttribute(key: string): Attributes {
  return key === '' ? {} : { 'messaging.rabbitmq.destination.routing_key': key }
}
