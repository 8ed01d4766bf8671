import type { Message } from '@aws-sdk/client-sqs'
import type { SqsCalls } from './calls.ts'

/** Polls a queue for messages. */
export interface Receiver {
  /** Starts or resumes polling. */
  start(): void
  /** Stops polling. A pending receive may still return messages. */
  stop(): void
  /** Signals that there may be room for more messages. */
  wake(): void
  /** Resolves when no receive is pending; the signal aborts pending ones. */
  idle(signal: AbortSignal): Promise<void>
}

/** Dependencies and settings of a receiver. */
export interface ReceiverOptions {
  /** The SQS requests. */
  readonly calls: Pick<SqsCalls, 'receive'>
  /** URL of the queue. */
  readonly url: () => string
  /** How many more messages may be held. */
  readonly room: () => number
  /** Most messages of one receive. */
  readonly size: () => number
  /** Length of the next long poll, in milliseconds. */
  readonly waitMs: () => number
  /** Whether a handler slot is free. */
  readonly isHungry: () => boolean
  /** Most receives at a time. */
  readonly maxReceives: number
  /** Handles the received messages, possibly none. The receive counts as pending until this resolves. */
  readonly onMessages: (messages: readonly Message[]) => Promise<void> | undefined
  /** A receive failed; the receiver has stopped. */
  readonly onFailure: (error: unknown) => void
}

/** Creates a stopped receiver. It keeps one long poll open on an empty queue, and adds more while they return full. */
export function createReceiver(options: ReceiverOptions): Receiver {
  const { calls, url, room, isHungry, maxReceives } = options
  const givenUp = new AbortController()
  const underWay = new Set<Promise<void>>()
  let isWanted = false
  let isScheduled = false
  let reserved = 0
  let parallel = 1

  const pump = (): void => {
    isScheduled = false
    while (isWanted && underWay.size < parallel) {
      const left = room() - reserved
      const size = options.size()
      // Wait until there is room for a full receive, unless a handler is idle.
      if (left < size && (left < 1 || underWay.size > 0 || !isHungry())) return
      const count = Math.min(left, size)
      reserved += count
      const receive = ask(count).finally(() => {
        underWay.delete(receive)
        reserved -= count
        wake()
      })
      underWay.add(receive)
    }
  }
  const ask = async (count: number): Promise<void> => {
    try {
      const messages = await calls.receive(url(), { count, waitMs: options.waitMs(), signal: givenUp.signal })
      parallel =
        messages.length === 0 ? 1 : Math.min(maxReceives, messages.length === count ? parallel + 1 : parallel)
      await options.onMessages(messages)
    } catch (error) {
      parallel = 1
      if (!isWanted) return
      isWanted = false
      options.onFailure(error)
    }
  }
  /** Schedules one poll for all settlements of an event loop turn. */
  const wake = (): void => {
    if (isScheduled || !isWanted) return
    isScheduled = true
    setImmediate(pump)
  }
  return {
    start() {
      isWanted = true
      wake()
    },
    stop() {
      isWanted = false
    },
    wake,
    async idle(signal) {
      const giveUp = (): void => {
        givenUp.abort()
      }
      if (signal.aborted) giveUp()
      signal.addEventListener('abort', giveUp, { once: true })
      await Promise.all(underWay)
      signal.removeEventListener('abort', giveUp)
    },
  }
}
