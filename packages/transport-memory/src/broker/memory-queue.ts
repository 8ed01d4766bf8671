import type { Clock } from '@litebus/core'
import type { ReturnOptions, Timer } from '@litebus/core/adapter'
import type { StoredMessage } from './stored-message.ts'
import { queueDefaults, type MemoryQueueCount, type MemoryQueueOptions } from './topology.ts'

/** One consumer of a queue. */
export interface QueueReader {
  /** Identifies its subscription, across pauses. */
  readonly owner: object
  /** True when it can take one more. */
  wants(): boolean
  /** Takes a delivery. */
  take(stored: StoredMessage): void
  /** Called when the broker cancels the consumer. */
  cancelled(): void
}

/** A queue: ready messages in sequence order, delivered to readers round-robin. */
export interface MemoryQueue {
  /** What it was declared with. */
  readonly options: MemoryQueueOptions
  /** False when it is full. */
  hasRoom(): boolean
  /** Takes a message, after a delay if one is given. */
  put(stored: StoredMessage, delayMs?: number): void
  /** Registers a reader. Returns a function that removes it. */
  attach(reader: QueueReader): () => void
  /** The number of readers. */
  countReaders?(): number
  /** Ends all readers. */
  cancelReaders(): void
  /** Offers ready messages to readers that want one. */
  offer(): void
  /** Removes a settled message. */
  remove(stored: StoredMessage): void
  /** Requeues a delivered message at its position; false if it has exceeded its delivery limit. */
  giveBack(stored: StoredMessage, options?: ReturnOptions): boolean
  /** Counts its messages by state. */
  count(): MemoryQueueCount
  /** Ready messages, in order. */
  peek(): readonly StoredMessage[]
  /** Cancels its timers. */
  close(): void
}

/** An empty queue; `onRoom` is called whenever a message left it. */
export function createMemoryQueue(
  options: MemoryQueueOptions,
  clock: Clock,
  onRoom: () => void,
): MemoryQueue {
  const ready: StoredMessage[] = []
  const unsettled = new Set<StoredMessage>()
  const delayed = new Map<StoredMessage, Timer>()
  const readers: QueueReader[] = []
  let held: Timer | undefined
  /** Owner of the reader that received the last message. */
  let latest: object | undefined
  let offering = false

  /**
   * Round-robin. An ordered queue serves only its first reader, and switches owner only once no delivery is unsettled.
   */
  const nextReader = (): QueueReader | undefined => {
    if (options.ordered === true) {
      const [first] = readers
      const isFree = first?.owner === latest || unsettled.size === 0
      return isFree && first?.wants() === true ? first : undefined
    }
    const index = readers.findIndex((reader) => reader.wants())
    if (index === -1) return undefined
    const [reader] = readers.splice(index, 1)
    if (reader !== undefined) readers.push(reader)
    return reader
  }

  // Delivers in a microtask, so that a publish never runs consumers synchronously.
  const offer = (): void => {
    if (offering) return
    offering = true
    queueMicrotask(() => {
      offering = false
      while (ready.length > 0 && held === undefined) {
        const reader = nextReader()
        const stored = reader === undefined ? undefined : ready.shift()
        if (reader === undefined || stored === undefined) return
        stored.deliveries += 1
        unsettled.add(stored)
        latest = reader.owner
        reader.take(stored)
      }
    })
  }

  const insert = (stored: StoredMessage): void => {
    const index = ready.findIndex(({ sequence }) => sequence > stored.sequence)
    ready.splice(index === -1 ? ready.length : index, 0, stored)
    offer()
  }

  const put = (stored: StoredMessage, delayMs = 0): void => {
    if (delayMs <= 0) {
      const last = ready.at(-1)
      if (last === undefined || last.sequence < stored.sequence) {
        ready.push(stored)
        offer()
      } else insert(stored)
      return
    }
    const timer = clock.schedule(delayMs, () => {
      delayed.delete(stored)
      insert(stored)
    })
    delayed.set(stored, timer)
  }

  return {
    options,
    hasRoom: () =>
      ready.length + unsettled.size + delayed.size < (options.capacity ?? queueDefaults.capacity),
    put,
    attach(reader) {
      readers.push(reader)
      offer()
      return () => {
        const index = readers.indexOf(reader)
        if (index !== -1) readers.splice(index, 1)
        offer()
      }
    },
    countReaders: () => readers.length,
    cancelReaders() {
      for (const reader of readers.splice(0)) reader.cancelled()
    },
    offer,
    remove(stored) {
      unsettled.delete(stored)
      onRoom()
    },
    giveBack(stored, { delayMs = 0, attempt, firstFailureAt } = {}) {
      unsettled.delete(stored)
      if (stored.deliveries > (options.deliveryLimit ?? queueDefaults.deliveryLimit)) return false
      if (attempt !== undefined) stored.attempt = attempt
      if (firstFailureAt !== undefined) stored.firstFailureAt = firstFailureAt
      if (options.ordered === true && delayMs > 0) {
        held?.cancel()
        held = clock.schedule(delayMs, () => {
          held = undefined
          offer()
        })
        insert(stored)
      } else put(stored, delayMs)
      return true
    },
    count: () => ({ ready: ready.length, unsettled: unsettled.size, delayed: delayed.size }),
    peek: () => [...ready],
    close() {
      held?.cancel()
      for (const timer of delayed.values()) timer.cancel()
    },
  }
}
