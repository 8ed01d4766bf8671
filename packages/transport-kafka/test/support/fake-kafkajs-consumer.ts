import type { FetchedBatch } from '../../src/driver.ts'
import type { KafkaJsConsumer, KafkaJsFetchedMessage } from '../../src/kafkajs/client-shape.ts'
import { joinGroup } from '../../src/kafkajs/membership.ts'

type Listener = (event: { readonly payload: never }) => void

/** A record batch: its offset range, and the records that compaction has left. */
export interface LoggedBatch {
  readonly first: number
  readonly last: number
  readonly left: readonly KafkaJsFetchedMessage[]
}

/** A record of a log. */
export function logged(offset: number, more: Partial<KafkaJsFetchedMessage> = {}): KafkaJsFetchedMessage {
  return { offset: String(offset), timestamp: '0', value: null, ...more }
}

/**
 * A member whose client reads one partition like KafkaJS: one record batch per fetch, dropping records before the
 * requested offset, and advancing by one offset if none are left.
 */
export async function joinFake(log: readonly LoggedBatch[] = [], start = 0) {
  const listeners = new Map<string, Listener[]>()
  const ended: unknown[] = []
  const fetched: FetchedBatch[] = []
  const calls: string[] = []
  let position = start
  let sought: number | undefined
  let running = true
  let config: Parameters<KafkaJsConsumer['run']>[0] = {}
  const emit = (event: string, payload: unknown): void => {
    for (const listener of listeners.get(event) ?? []) listener({ payload: payload as never })
  }
  const call = (name: string): void => {
    if (!running) throw new Error('Consumer group was not initialized, consumer#run must be called first')
    calls.push(name)
  }
  const consumer: KafkaJsConsumer = {
    events: Object.fromEntries(
      ['GROUP_JOIN', 'REBALANCING', 'CRASH', 'STOP', 'START_BATCH_PROCESS'].map((name) => [name, name]),
    ),
    on: (event: string, listener: Listener) =>
      listeners.set(event, [...(listeners.get(event) ?? []), listener]),
    connect: () => Promise.resolve(),
    disconnect: () => Promise.resolve(),
    subscribe: () => Promise.resolve(),
    run(given) {
      config = given
      return Promise.resolve()
    },
    commitOffsets: () => Promise.resolve(),
    seek({ offset }) {
      call(`seek ${offset}`)
      sought = Number(offset)
    },
    pause: () => {
      call('pause')
    },
    resume: () => {
      call('resume')
    },
  }
  const membership = await joinGroup(
    consumer,
    { group: 'g', topic: 't' },
    {
      events: {
        onAssigned: () => undefined,
        onRebalancing: () => Promise.resolve(),
        onRecords(batch) {
          fetched.push(batch)
          return Promise.resolve()
        },
        onAnswer: () => undefined,
        onEmptyRange: () => undefined,
        onConnectionLost: () => undefined,
        onEnded: (error) => ended.push(error),
      },
      recorded: false,
      connections: { release: () => undefined, destroy: () => undefined },
      otherTopics: () => Promise.resolve([]),
      firstOffset: () => Promise.resolve(BigInt(log[0]?.first ?? 0)),
    },
  )

  /** One fetch; false at the end of the log. */
  const fetch = async (): Promise<boolean> => {
    position = sought ?? position
    sought = undefined
    const from = position
    const batch = log.find(({ last }) => last >= from)
    if (batch === undefined) return false
    const rawMessages = batch.left.map((message) => ({
      ...message,
      batchContext: {
        firstOffset: String(batch.first),
        lastOffsetDelta: batch.last - batch.first,
        ...message.batchContext,
      },
    }))
    const messages = rawMessages.filter(
      ({ offset, isControlRecord = false }) => Number(offset) >= from && !isControlRecord,
    )
    const common = { partition: 0, highWatermark: String((log.at(-1)?.last ?? -1) + 1) }
    if (messages.length === 0) {
      emit('START_BATCH_PROCESS', { ...common, batchSize: 0, firstOffset: null, lastOffset: String(from) })
      position += 1
    } else {
      const lastOffset = () => messages.at(-1)?.offset
      await config.eachBatch?.({
        batch: { ...common, topic: 't', messages, rawMessages, fetchedOffset: String(from), lastOffset },
        isStale: () => false,
        resolveOffset(offset: string) {
          position = Number(offset) + 1
        },
        commitOffsetsIfNecessary: () => Promise.resolve(),
      })
      if (config.eachBatchAutoResolve !== false) position = Number(lastOffset()) + 1
    }
    await new Promise((resolve) => setImmediate(resolve))
    return true
  }
  return {
    membership,
    fetched,
    ended,
    calls,
    fetch,
    /** Fetches to the end of the log, and says how many fetches that took: 1000 at most. */
    readAll: async (): Promise<number> => {
      let fetches = 0
      while (fetches < 1000 && (await fetch())) fetches += 1
      return fetches
    },
    /** Stops the client; the crash is reported only later. */
    crash: (error: unknown): (() => void) => {
      running = false
      emit('STOP', null)
      return () => {
        emit('CRASH', { error })
      }
    },
  }
}
