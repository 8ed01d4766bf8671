import type { Failure } from '@litebus/core'
import {
  hasMessageShape,
  hopHeaders,
  publishFailures,
  type OutboundMessage,
  type PublishOutcome,
} from '@litebus/core/adapter'
import type { DescribedPartition, ProducedRecord } from '../driver.ts'
import { createHeaderWriter, tombstoneHeader, writeKey } from '../headers.ts'
import type { ResolvedKafkaOptions } from '../options.ts'

/** A record without its partition, plus its size. */
interface RecordParts extends Omit<ProducedRecord, 'partition'> {
  /** Bytes of all of it, before compression. */
  readonly bytes: number
}

/** A message as the parts of a record, or why it cannot be sent at all. */
export type PreparedRecord = { readonly parts: RecordParts } | { readonly refused: PublishOutcome }

/** Allowance for a record's encoding overhead. */
const recordOverheadBytes = 64

/**
 * Extra size allowed for a copy, which has more headers than an original that may already be at the limit. By default,
 * topics accept 48 588 bytes more than a publisher sends.
 */
const roomForHopBytes = 40_000

/** Creates the function that validates a message and converts it to a record before sending. */
export function createRecordPreparation({
  maxMessageBytes,
}: Pick<ResolvedKafkaOptions, 'maxMessageBytes'>): (message: OutboundMessage) => PreparedRecord {
  const writeHeaders = createHeaderWriter()
  return (message) => {
    if (!hasMessageShape(message)) return rejected(publishFailures.messageInvalid)
    const written = writeHeaders(message)
    if (written === undefined) return rejected(publishFailures.headerInvalid)
    const isTombstone = message.headers[tombstoneHeader] !== undefined && message.body.byteLength === 0
    const key = writeKey(message.orderingKey)
    const value = isTombstone ? null : message.body
    const { headers } = written
    const bytes = recordOverheadBytes + written.bytes + (key?.byteLength ?? 0) + (value?.byteLength ?? 0)
    const isCopy =
      (message.headers[hopHeaders.originDestination] ?? message.headers[hopHeaders.redriveId]) !== undefined
    if (bytes > maxMessageBytes + (isCopy ? roomForHopBytes : 0))
      return rejected(publishFailures.messageTooLarge)
    if ((message.delayMs ?? 0) > 0) return rejected(publishFailures.delayUnsupported)
    return { parts: { key, value, headers, bytes } }
  }
}

/** Picks the partition by key hash, or round-robin without a key, so messages of one ordering key share a partition. */
export function placeRecord(
  key: Uint8Array | null,
  partitions: readonly DescribedPartition[],
  turn: number,
): DescribedPartition {
  const index = key === null ? turn % partitions.length : partitionOfKey(key, partitions.length)
  return partitions[index] ?? { partition: index, leader: -1 }
}

function rejected(failure: Failure): { readonly refused: PublishOutcome } {
  return { refused: { status: 'rejected', failure } }
}

/**
 * Chooses the partition of a key as the Java client does (murmur2 of its bytes), so that records of one key from
 * different producers meet in one partition.
 */
export function partitionOfKey(key: Uint8Array, partitions: number): number {
  return (murmur2(key) & 0x7fffffff) % partitions
}

const multiplier = 0x5bd1e995
const seed = 0x9747b28c

function murmur2(bytes: Uint8Array): number {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
  const whole = bytes.byteLength & ~3
  let hash = seed ^ bytes.byteLength
  for (let at = 0; at < whole; at += 4) {
    let word = Math.imul(view.getInt32(at, true), multiplier)
    word ^= word >>> 24
    hash = Math.imul(hash, multiplier) ^ Math.imul(word, multiplier)
  }
  if (bytes.byteLength > whole) {
    for (let at = bytes.byteLength - 1; at >= whole; at -= 1) hash ^= view.getUint8(at) << (8 * (at - whole))
    hash = Math.imul(hash, multiplier)
  }
  hash ^= hash >>> 13
  hash = Math.imul(hash, multiplier)
  return hash ^ (hash >>> 15)
}
