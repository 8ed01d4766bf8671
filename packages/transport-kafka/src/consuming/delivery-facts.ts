import { crc32 } from 'node:zlib'
import { wireHeaders, type InboundMessage } from '@litebus/core'
import { storableId, readLenientText, type DeliveryFacts, type Mutable } from '@litebus/core/adapter'
import type { FetchedRecord } from '../driver.ts'
import { readKey, readRecordHeaders } from '../headers.ts'
import type { RecordRetry } from './partition-progress.ts'

const noBody = new Uint8Array()

/** A record's location and delivery state. */
export interface RecordPlace {
  /** Topic. */
  readonly source: string
  /** Partition. */
  readonly partition: number
  /** How often it was handed out, this time included. */
  readonly handedOut: number
  /** Retry state from its last requeue. */
  readonly retry: RecordRetry | undefined
  /** Whether an earlier version, which used delivery ids as identity, may have handled the record. */
  readonly mayBeFormer: boolean
}

/** Reads a record. Never throws, whatever its producer wrote. */
export function readDelivery(
  record: FetchedRecord,
  { source, partition, handedOut, retry, mayBeFormer }: RecordPlace,
): DeliveryFacts {
  const message = readMessage(record, source)
  const deliveryId = `${source}-${String(partition)}-${String(record.offset)}`
  const facts: Mutable<DeliveryFacts> = {
    message,
    deliveryId,
    identity: ownIdOf(message) ?? `${deliveryId}-${marksOf(record)}`,
    staysReadable: true,
    partition: String(partition),
    redelivered: handedOut > 1 || retry !== undefined,
  }
  if (mayBeFormer) facts.formerIdentity = deliveryId
  if (retry !== undefined) {
    facts.attempt = retry.attempt
    if (retry.firstFailureAtMs !== undefined) facts.firstFailureAt = new Date(retry.firstFailureAtMs)
  }
  return facts
}

/** An outbox message keeps its id when it is republished. */
function ownIdOf({ headers }: InboundMessage): string | undefined {
  return storableId(readLenientText(headers, wireHeaders.messageId))
}

/**
 * Offsets repeat in a recreated topic and in a same-named topic of another cluster. A record's timestamp and content
 * never change, so they distinguish it from an earlier record at the same offset.
 */
function marksOf({ timestampMs = 0, key, value }: FetchedRecord): string {
  const digest = crc32(value ?? noBody, crc32(key ?? noBody))
  return `${String(timestampMs)}-${digest.toString(16).padStart(8, '0')}`
}

/** The message in a record. */
export function readMessage(record: FetchedRecord, destination: string): InboundMessage {
  const { headers, messageId, contentType } = readRecordHeaders(record)
  const message: Mutable<InboundMessage> = { destination, body: record.value ?? noBody, headers }
  const orderingKey = readKey(record.key)
  if (messageId !== undefined) message.messageId = messageId
  if (contentType !== undefined) message.contentType = contentType
  if (orderingKey !== undefined) message.orderingKey = orderingKey
  if (record.timestampMs !== undefined) message.timestamp = new Date(record.timestampMs)
  return message
}
