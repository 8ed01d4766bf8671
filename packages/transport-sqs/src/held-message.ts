import type { Message } from '@aws-sdk/client-sqs'
import { wireHeaders, type Clock } from '@litebus/core'
import { storableId, readLenientText, type DeliveryFacts, type Mutable } from '@litebus/core/adapter'
import { readMessage } from './headers.ts'
import { isFifo } from './queues.ts'
import { singleGroupPrefix } from './text.ts'

/** A message that was received and is not settled. */
export interface HeldMessage {
  /** Handle of its latest receive. */
  readonly receiptHandle: string
  /** Its FIFO message group; undefined on a standard queue. */
  readonly group: string | undefined
  /** What is handed out; see {@link forgetContent}. */
  facts: DeliveryFacts
  /** When it was received. */
  readonly receivedAtMs: number
  /** When its visibility timeout expires, by the local clock. */
  hiddenUntilMs: number
  /** The pending visibility extension; other requests for this message wait for it. */
  extension: Promise<void> | undefined
  /** True once the queue said that the handle is not valid any more. */
  isLost: boolean
  /** True once its requeue or deletion has started. */
  isLeaving: boolean
}

/** Whether the queue still hides a message from other consumers, as far as is known here. */
export function isHidden({ isLost, hiddenUntilMs }: HeldMessage, clock: Clock): boolean {
  return !isLost && clock.monotonic() < hiddenUntilMs
}

const noBody = new Uint8Array()

/** Strips a message down to what settlement and logging need. */
export function forgetContent(held: HeldMessage): void {
  const { destination, messageId } = held.facts.message
  const message = {
    destination,
    body: noBody,
    headers: {},
    ...(messageId === undefined ? {} : { messageId }),
  }
  held.facts = { ...held.facts, message }
}

/** Reads a message. Never throws, whatever its publisher wrote. */
export function holdMessage(
  message: Message,
  { source, nowMs, hiddenMs }: { readonly source: string; readonly nowMs: number; readonly hiddenMs: number },
): HeldMessage {
  const { Attributes = {}, MessageId: deliveryId, ReceiptHandle: receiptHandle = '' } = message
  const { MessageGroupId: group, ApproximateReceiveCount, SentTimestamp } = Attributes
  const count = Math.max(1, Number(ApproximateReceiveCount ?? 1) || 1)
  const inbound: Mutable<DeliveryFacts['message']> = Object.assign(readMessage(message), {
    destination: source,
  })
  // On a standard queue, the group identifies a tenant for fair queuing and implies no order.
  const ordered = isFifo(source) ? group : undefined
  if (ordered?.startsWith(singleGroupPrefix) === false) inbound.orderingKey = ordered
  const origin = Attributes.DeadLetterQueueSourceArn?.split(':').at(-1)
  // A source given by URL may be in another account, where this name means another queue.
  if (origin !== undefined && !source.includes('://'))
    inbound.headers = { ...inbound.headers, DeadLetterSource: origin }
  const sentAt = Number(SentTimestamp)
  if (sentAt > 0) inbound.timestamp = new Date(sentAt)
  const facts: Mutable<DeliveryFacts> = { message: inbound, redelivered: count > 1, deliveryCount: count }
  if (deliveryId !== undefined) facts.deliveryId = deliveryId
  const ownId = storableId(readLenientText(inbound.headers, wireHeaders.messageId))
  // SQS assigns a new id when a message is republished or redriven from a dead-letter queue.
  if (ownId !== undefined) facts.identity = ownId
  return {
    receiptHandle,
    group: ordered,
    facts,
    receivedAtMs: nowMs,
    hiddenUntilMs: nowMs + hiddenMs,
    extension: undefined,
    isLost: false,
    isLeaving: false,
  }
}
