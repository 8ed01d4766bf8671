import type { EmptyRange } from '../driver.ts'
import type { NativeConsumer } from './native-consumer.ts'

/**
 * Reports the offsets between the last record of a partition and its end, such as transaction markers. The promise
 * interface hides them.
 */
export function watchPartitionEnds(native: NativeConsumer, onEmptyRange: (range: EmptyRange) => void): void {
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
