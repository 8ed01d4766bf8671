import type { Clock } from '@litebus/core'
import { withTimeout } from '@litebus/core/adapter'
import type { KafkaDriver, KafkaDriverProducer } from '../driver.ts'

/** A producer that could not be opened: nothing was sent. */
export class ProducerUnavailable extends Error {
  override readonly name = 'ProducerUnavailable'
}

/**
 * Manages the current producer. After any failed write it is retired, and the next write opens one with a new producer
 * id: KafkaJS reuses the sequence number of a failed write, so a broker that stored that write treats the next as a
 * duplicate and acknowledges it without storing it (observed: the same `firstSequence` twice). The same happens with
 * two concurrent writes to one partition when the client retries one internally. Such writes can overlap because a
 * timed-out write may still be in flight, and the partition's leader may have changed. So a producer never has two open
 * writes to the same partition. A partition that no response names is not confirmed.
 */
export interface Producers {
  /**
   * Writes to these partitions with the current producer, or with a new one if the current one has an open write to any
   * of them. A write that times out rejects but keeps running; the next write uses a new producer and connection. The
   * same holds after `giveUp`, however this write ends.
   *
   * @throws ProducerUnavailable when no producer can be opened. Never TransportClosedError: see
   * {@link Producers.close}.
   */
  write(
    places: ReadonlySet<string>,
    write: (producer: KafkaDriverProducer, giveUp: () => void) => Promise<void>,
  ): Promise<void>
  /**
   * Retires the current producer, and waits for the producers that are closing. One with an open write is not awaited;
   * it closes when its last write ends.
   */
  close(): Promise<void>
}

interface Used {
  readonly producer: Promise<KafkaDriverProducer>
  /** The partitions of each open write. */
  readonly writing: Set<ReadonlySet<string>>
  givenUp: boolean
}

/** How long a write may take, in milliseconds, and by which clock. */
interface WriteLimit {
  readonly clock: Clock
  readonly writeTimeoutMs: number
}

/** Opens the first producer on the first write. */
export function createProducers(
  driver: Pick<KafkaDriver, 'openProducer'>,
  { clock, writeTimeoutMs }: WriteLimit,
): Producers {
  let current: Used | undefined
  const closing = new Set<Promise<unknown>>()

  const giveUp = (used: Used): void => {
    if (current === used) current = undefined
    used.givenUp = true
  }
  const closeIfDone = (used: Used): void => {
    if (!used.givenUp || used.writing.size > 0) return
    const closed = used.producer
      .then((producer) => producer.close())
      .catch(() => undefined)
      .finally(() => closing.delete(closed))
    closing.add(closed)
  }
  const opened = async (used: Used): Promise<KafkaDriverProducer> => {
    try {
      return await used.producer
    } catch (cause) {
      throw new ProducerUnavailable('no producer could be opened', { cause })
    }
  }

  return {
    async write(places, write) {
      if (current !== undefined && writesTo(current, places)) giveUp(current)
      const used = (current ??= { producer: driver.openProducer(), writing: new Set(), givenUp: false })
      used.writing.add(places)
      let isLate = false
      const writing = opened(used)
        .then((producer) => {
          // Newer records may be stored by now.
          if (isLate) throw new ProducerUnavailable('the producer was opened too late')
          return write(producer, () => {
            giveUp(used)
          })
        })
        .finally(() => {
          used.writing.delete(places)
        })
      try {
        await withTimeout(writing, { clock, limitMs: writeTimeoutMs })
      } catch (error) {
        isLate = true
        giveUp(used)
        // A timed-out write may still be in flight; close the producer only once it ends.
        void writing
          .catch(() => undefined)
          .then(() => {
            closeIfDone(used)
          })
        throw error
      }
      closeIfDone(used)
    },
    async close() {
      if (current !== undefined) {
        const last = current
        giveUp(last)
        closeIfDone(last)
      }
      await Promise.all(closing)
    },
  }
}

function writesTo({ writing }: Used, places: ReadonlySet<string>): boolean {
  return [...writing].some((open) => [...places].some((place) => open.has(place)))
}
