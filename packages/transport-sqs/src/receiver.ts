import type { Message } from '@aws-sdk/client-sqs'
import type { SqsCalls } from './calls.ts'

/** Asks a queue for messages, again and again. */
export interface Receiver {
  /** Begins to ask, or goes on. */
  start(): void
  /** Asks no more. A receive under way may still bring messages. */
  stop(): void
  /** There may be room for more. */
  wake(): void
  /** Resolves when no receive is under way; with the signal they are given up. */
  idle(signal: AbortSignal): Promise<void>
}

/** What a receiver works with. */
export interface ReceiverOptions {
  /** The service. */
  readonly calls: Pick<SqsCalls, 'receive'>
  /** URL of the queue. */
  readonly url: () => string
  /** How many more messages may be held. */
  readonly room: () => number
  /** Most messages of one receive. */
  readonly size: () => number
  /** Whether somebody waits for work. */
  readonly isHungry: () => boolean
  /** Most receives at a time. */
  readonly maxReceives: number
  /** Takes what came, which may be nothing; a receive is under way until it has. */
  readonly onMessages: (messages: readonly Message[]) => Promise<void> | undefined
  /** A receive failed; the receiver has stopped. */
  readonly onFailure: (error: unknown) => void
}

/** Nothing is asked yet. One receive waits while the queue is empty; more run while they come back full. */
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
      // Full requests are worth waiting for, unless somebody has nothing to do.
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
      const messages = await calls.receive(url(), { count, signal: givenUp.signal })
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
  /** Once for all that is settled in one turn of the event loop. */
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
