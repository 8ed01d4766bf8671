/* How a message is stored. Services of different releases share these rows, so the format never changes. */
import { hash } from 'node:crypto'
import { wireHeaders, type StoredMessage } from '@litebus/core'
import {
  defaultContentType,
  hopHeaders,
  type DeliveryFacts,
  type LeasedEnvelope,
  type NewMessage,
  type OutboundMessage,
} from '@litebus/core/adapter'
import { uuidV7 } from '@litebus/core/internal'

const deadSuffix = '.dead'

/** The queue for what the readers of a queue discard. */
export function deadQueueOf(queue: string): string {
  return queue + deadSuffix
}

/** Whether a name is that of a dead-letter queue. `billing.from.dead` is the subscription to a stream named `dead`. */
export function isDeadQueue(name: string): boolean {
  return name.endsWith(deadSuffix) && !/^[^.]+\.from\.dead$/u.test(name)
}

/** The group of a queue. The name of a group has at most 40 characters, and no dots. */
export function groupOf(queue: string): string {
  return hash('sha256', queue).slice(0, 20)
}

/** The row of a message in a queue. Dead letters get no ordering key, so that a redrive can hold all of them at once. */
export function rowOf(message: OutboundMessage, queue: string): NewMessage {
  const { messageId, body, headers, contentType = defaultContentType, orderingKey } = message
  const isOrdered = orderingKey !== undefined && orderingKey !== '' && !isDeadQueue(queue)
  return {
    id: uuidV7(),
    idIsNew: true,
    group: groupOf(queue),
    contractName: queue,
    contractVersion: 1,
    // The store refuses an array of another realm.
    body: new Uint8Array(body.buffer, body.byteOffset, body.byteLength),
    headers,
    contentType,
    topic: JSON.stringify({ messageId, orderingKey }),
    ...(isOrdered && { orderingKey: laneOf(headers[wireHeaders.tenantId], orderingKey) }),
  }
}

/** A digest, because the store limits the length and the characters of a key. */
function laneOf(tenant: string | undefined, orderingKey: string): string {
  return hash('sha256', JSON.stringify([tenant ?? '', orderingKey]), 'base64url').slice(0, 22)
}

function messageOf(row: StoredMessage): OutboundMessage {
  const {
    contractName: destination,
    topic = '{}',
    body,
    headers = {},
    contentType = defaultContentType,
  } = row
  const { messageId, orderingKey } = JSON.parse(topic) as Pick<OutboundMessage, 'messageId' | 'orderingKey'>
  return {
    destination,
    messageId,
    body,
    headers,
    contentType,
    ...(orderingKey !== undefined && { orderingKey }),
  }
}

/** The delivery of a leased row. An inbox records its id, and operators search for that of the sender. */
export function factsOf({ message, attempt }: LeasedEnvelope): DeliveryFacts {
  const sent = messageOf(message)
  return {
    message: { ...sent, timestamp: message.createdAt },
    ...(sent.messageId !== '' && { deliveryId: sent.messageId }),
    redelivered: attempt > 1,
    deliveryCount: attempt,
  }
}

/** The dead letter of a row, with the headers from which a redrive reads its origin and cause. */
export function deadLetterOf(row: StoredMessage, reason: string): NewMessage {
  const message = messageOf(row)
  const headers = {
    ...message.headers,
    [hopHeaders.originDestination]: message.destination,
    [hopHeaders.failureCode]: reason,
  }
  return rowOf({ ...message, headers }, deadQueueOf(message.destination))
}
