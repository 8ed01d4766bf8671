import type { FetchedBatch } from '../driver.ts'
import type { KafkaJsBatch, KafkaJsFetchedMessage } from './client-shape.ts'
import { recordOf } from './records.ts'

/**
 * The offset after the record batch containing the last record; compaction may have removed the batch's later records.
 */
export function nextOf(batch: KafkaJsBatch): bigint {
  const { firstOffset, lastOffsetDelta } = batch.rawMessages?.at(-1)?.batchContext ?? {}
  const last = BigInt(batch.lastOffset())
  if (firstOffset === undefined || lastOffsetDelta === undefined) return last + 1n
  const end = BigInt(firstOffset) + BigInt(lastOffsetDelta)
  return (end > last ? end : last) + 1n
}

/** Converts a KafkaJS batch. */
export function fetchedBatch(
  batch: KafkaJsBatch,
  { askedFor, next }: Pick<FetchedBatch, 'askedFor' | 'next'>,
): FetchedBatch {
  const messages = withoutAborted(batch)
  return {
    partition: batch.partition,
    askedFor,
    first: offsetOf(batch.messages[0]?.offset),
    next,
    end: BigInt(batch.highWatermark),
    records: messages.map(recordOf),
  }
}

/** The KafkaJS event for a batch that it does not deliver. */
export interface BatchEvent {
  /** Messages handed out. */
  readonly batchSize: number
  /** Partition. */
  readonly partition: number
  /** Null if all fetched records precede the requested offset; `lastOffset` is then the requested offset. */
  readonly firstOffset: string | null
  /** Last offset. */
  readonly lastOffset: string
  /** Offset of the next record to be written. */
  readonly highWatermark: string
}

/** A fetch of nothing but control records and aborted transactions. */
export function emptyBatch({ partition, firstOffset, lastOffset, highWatermark }: BatchEvent): FetchedBatch {
  return {
    partition,
    askedFor: undefined,
    first: offsetOf(firstOffset ?? undefined),
    next: BigInt(lastOffset) + 1n,
    end: BigInt(highWatermark),
    records: [],
  }
}

/** Parses a decimal offset. */
export function offsetOf(digits: string | undefined): bigint | undefined {
  return digits === undefined ? undefined : BigInt(digits)
}

/**
 * Filters out records of aborted transactions, which KafkaJS delivers when several such transactions overlap, or from a
 * record whose key is four zero bytes onward. Only transactions whose abort marker is in the same fetch can be
 * detected.
 */
function withoutAborted({ messages, rawMessages = [] }: KafkaJsBatch): readonly KafkaJsFetchedMessage[] {
  if (!rawMessages.some(isAbortMarker)) return messages
  const aborted = new Set<KafkaJsFetchedMessage>()
  /** By producer id: whether its transaction at the current record was aborted. Filled by scanning backwards. */
  const aborting = new Map<string, boolean>()
  for (const message of rawMessages.toReversed()) {
    const { producerId = '', inTransaction = false } = message.batchContext ?? {}
    if (message.isControlRecord === true) aborting.set(producerId, isAbortMarker(message))
    else if (inTransaction && aborting.get(producerId) === true) aborted.add(message)
  }
  return messages.filter((message) => !aborted.has(message))
}

/** Key of a control record: version and kind, two bytes each; kind 0 is an abort. */
function isAbortMarker({ isControlRecord, key }: KafkaJsFetchedMessage): boolean {
  return isControlRecord === true && key?.[2] === 0 && key[3] === 0
}
