import type { EmptyRange } from '../driver.ts'
import type { ConfluentConsumer } from './client-shape.ts'

interface Position {
  readonly topic: string
  readonly partition: number
  readonly offset: number
}

/** The package's `KafkaConsumer`, on which its promise interface is built. */
interface NativeConsumer {
  on(event: 'data' | 'partition.eof', listener: (position: Position) => void): unknown
  /** From the last fetch, without a request. */
  getWatermarkOffsets(topic: string, partition: number): { readonly lowOffset: number }
}

/**
 * Reports the offsets between the last record of a partition and its end, such as transaction markers. The promise
 * interface hides them. Returns false if the connected consumer has other internals.
 */
export function watchPartitionEnds(
  consumer: ConfluentConsumer,
  onEmptyRange: (range: EmptyRange) => void,
): boolean {
  const native = (consumer as { _getInternalClient?(): NativeConsumer })._getInternalClient?.()
  if (native === undefined) return false
  /** Never moves back: the client may discard a record that it has read, and seek past it later. */
  const afterRecords = new Map<number, number>()
  native.on('data', ({ partition, offset }) => {
    afterRecords.set(partition, Math.max(offset + 1, afterRecords.get(partition) ?? 0))
  })
  native.on('partition.eof', ({ topic, partition, offset }) => {
    // The client skips deleted offsets, which may have held records.
    const from = Math.max(afterRecords.get(partition) ?? 0, firstOffsetOf(native, topic, partition))
    if (from < offset) onEmptyRange({ partition, from: BigInt(from), to: BigInt(offset) })
  })
  return true
}

/** Infinite if it is unknown. An exception in a listener would end the process. */
function firstOffsetOf(native: NativeConsumer, topic: string, partition: number): number {
  try {
    const { lowOffset } = native.getWatermarkOffsets(topic, partition)
    return lowOffset >= 0 ? lowOffset : Infinity
  } catch {
    return Infinity
  }
}
