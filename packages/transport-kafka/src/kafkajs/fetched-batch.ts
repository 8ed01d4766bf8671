import type { FetchedBatch } from '../driver.ts'
import type { KafkaJsBatch } from './client-shape.ts'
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
  return {
    partition: batch.partition,
    askedFor,
    first: offsetOf(batch.messages[0]?.offset),
    next,
    end: BigInt(batch.highWatermark),
    records: batch.messages.map(recordOf),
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
