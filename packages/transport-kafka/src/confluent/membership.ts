import { setMaxListeners } from 'node:events'
import type { Logger } from '@litebus/core'
import { inFreshContext, untilAborted, withTimeout, withTimeoutOr, type Timeout } from '@litebus/core/adapter'
import type { GroupTopic, KafkaMembership, MembershipEvents } from '../driver.ts'
import { recordOf } from '../kafkajs/records.ts'
import type { ConfluentBatchPayload, ConfluentConsumer } from './client-shape.ts'
import { endsMembership } from './confluent-errors.ts'
import { createConnectionWatch } from './connection-watch.ts'
import { createLatestCommits } from './latest-commits.ts'
import { nativeConsumerOf } from './native-consumer.ts'
import { watchPartitionEnds } from './partition-ends.ts'
import { createSemaphore, type Semaphore } from './thread-share.ts'

/** Number of partitions whose batches may wait for buffer space concurrently. */
const concurrentPartitions = 16

/** Numbers of the two kinds of rebalance. */
const rebalances = { assign: -175, revoke: -174 } as const

/** Special offset: the start of the partition. */
const beginning = '-2'

/** Rebalance callback. The client continues the rebalance when the promise settles. */
export type OnRebalance = (
  kind: { readonly code?: unknown },
  partitions: readonly { readonly topic: string; readonly partition: number }[],
) => Promise<void>

/** Callbacks of a consumer. */
export interface ConsumerListeners {
  /** A rebalance. */
  readonly onRebalance: OnRebalance
  /** Statistics, as JSON. */
  readonly onStatistics: (statistics: string) => void
  /** An error line from the client's log. */
  readonly onError: (line: string) => void
}

/** Dependencies and settings of a group member. */
export interface MembershipSetup {
  /** Group and topic. */
  readonly request: GroupTopic
  /** Event callbacks. */
  readonly events: MembershipEvents
  /** A new consumer. */
  readonly makeConsumer: (listeners: ConsumerListeners) => ConfluentConsumer
  /** Longest time for which a rebalance waits for commits. */
  readonly commitTimeoutMs: number
  /** Timeout for connecting and subscribing. */
  readonly joining: Timeout
  /** Runs a call that occupies a thread. */
  readonly inThread: Semaphore
  readonly logger: Logger
}

/** Joins with a new consumer. The client rejoins by itself indefinitely, and reports fatal errors only in its log. */
export async function joinGroup({
  request: { group, topic },
  events,
  makeConsumer,
  commitTimeoutMs,
  joining,
  inThread,
  logger,
}: MembershipSetup): Promise<KafkaMembership> {
  const assigned = new Set<number>()
  const paused = new Set<number>()
  const limits = { ...joining, limitMs: commitTimeoutMs }
  const inTurn = createSemaphore(1)
  let left = false
  /** Aborts when the present assignment ends. */
  let generation = newGeneration()
  const commits = createLatestCommits({
    send(offsets) {
      const points = offsets.map((point) => ({ ...point, topic, offset: String(point.offset) }))
      return inTurn(() => consumer.commitOffsets(points), generation.signal)
    },
    assignment: () => generation.signal,
    onRetry(reason) {
      logger.warn('offsets could not be committed; they are tried again', { group, topic, reason })
    },
    clock: joining.clock,
  })

  /** One at a time: a disconnect frees the native client, even while another call uses it. */
  const call: Semaphore = (work, signal) => inTurn(() => inThread(work, signal), signal)
  const leave = async (): Promise<void> => {
    if (left) return
    left = true
    generation.abort()
    // The client's lock is reentrant by async context. From within one of its callbacks, it would disconnect before its
    // pending seeks have run, and they would end the process with an unhandled rejection.
    await call(() => inFreshContext(() => consumer.disconnect()))
  }

  const places = (partitions: Iterable<number>): { topic: string; partition: number }[] =>
    [...partitions].map((partition) => ({ topic, partition }))

  /**
   * Seeks retained partitions to their committed offsets, where every assignment starts. The client would otherwise
   * continue from its current position.
   */
  const rewind = async (kept: readonly number[]): Promise<void> => {
    if (kept.length === 0) return
    const committed = await withTimeout(
      call(() => consumer.committed(places(kept), commitTimeoutMs), generation.signal),
      limits,
    )
    for (const { partition, offset } of committed) {
      const isKnown = offset !== null && !offset.startsWith('-')
      consumer.seek({ topic, partition, offset: isKnown ? offset : beginning })
    }
  }

  const onRebalance: OnRebalance = async ({ code }, changed) => {
    if (left) return
    const partitions = changed.filter((one) => one.topic === topic).map(({ partition }) => partition)
    const isIncremental = consumer.rebalanceProtocol() === 'COOPERATIVE'
    await withTimeoutOr(
      events.onRebalancing().then(() => commits.finish()),
      limits,
      undefined,
    )
    // A commit that still waits could overwrite the offsets of the next owner.
    generation.abort()
    generation = newGeneration()
    commits.clear()
    if (!isIncremental) assigned.clear()
    const kept = [...assigned]
    for (const partition of partitions)
      if (code === rebalances.assign) assigned.add(partition)
      else assigned.delete(partition)
    for (const partition of [...paused]) if (!assigned.has(partition)) paused.delete(partition)
    // An eager revocation is always followed by an assignment; a cooperative one may not be.
    if (code === rebalances.revoke && !isIncremental) return
    try {
      await rewind(kept.filter((partition) => assigned.has(partition)))
    } catch (error) {
      // The client would swallow the error and keep the partitions, leaving them unread until the next rebalance.
      end(error)
      return
    }
    events.onAssigned([...assigned])
  }

  const end = (error: unknown): void => {
    if (left) return
    void leave().catch(() => undefined)
    events.onEnded(error)
  }
  const onError = (line: string): void => {
    if (endsMembership(line)) end(new Error(line))
  }

  const onCommitted = (error?: { readonly message: string }): void => {
    // The client reports a refused fetch only once, and drops that report if it follows records.
    if (error) onError(error.message)
    commits.answered(error?.message)
  }

  const eachBatch = async (payload: ConfluentBatchPayload): Promise<void> => {
    const { batch } = payload
    if (left || payload.isStale()) return
    const last = batch.lastOffset()
    const next = BigInt(last) + 1n
    const end = BigInt(batch.highWatermark)
    // Resolve the offset first, so that a pause or seek during buffering does not make the client redeliver the batch.
    payload.resolveOffset(last)
    const buffering = events.onRecords({
      partition: batch.partition,
      askedFor: undefined,
      first: batch.messages[0] === undefined ? undefined : BigInt(batch.messages[0].offset),
      next,
      end: end < next ? next : end,
      records: batch.messages.map(recordOf),
    })
    // A disconnect waits for this callback, which must not in turn wait for the thread of that disconnect.
    await untilAborted(buffering, generation.signal).catch(() => undefined)
  }

  const connections = createConnectionWatch({
    onLost() {
      if (!left) events.onConnectionLost()
    },
    onAnswer() {
      if (!left) events.onAnswer()
    },
  })
  const consumer = makeConsumer({
    onRebalance,
    onError,
    onStatistics(statistics) {
      connections.see(statistics)
    },
  })
  const start = async (): Promise<void> => {
    await call(() => consumer.connect(), generation.signal)
    if (left) return
    const native = nativeConsumerOf(consumer, logger)
    if (native !== undefined) watchPartitionEnds(native, events.onEmptyRange)
    native?.on('offset.commit', onCommitted)
    await consumer.subscribe({ topics: [topic] })
    await consumer.run({
      eachBatchAutoResolve: false,
      partitionsConsumedConcurrently: concurrentPartitions,
      eachBatch,
    })
  }
  await withTimeout(start(), joining).catch((error: unknown) => {
    void leave().catch(() => undefined)
    throw error
  })

  return {
    commit: commits.commit,
    seek(partition, offset) {
      if (!left) consumer.seek({ topic, partition, offset: String(offset) })
    },
    pause(partitions) {
      if (left) return
      for (const partition of partitions) paused.add(partition)
      consumer.pause([{ topic, partitions: [...partitions] }])
    },
    resume(partitions) {
      // Each resume call interrupts the client's fetches, so resume only partitions that are paused.
      const waiting = partitions.filter((partition) => paused.delete(partition))
      if (!left && waiting.length > 0) consumer.resume([{ topic, partitions: waiting }])
    },
    async leave() {
      const finishing = left ? undefined : commits.finish()
      if (finishing !== undefined) await withTimeoutOr(finishing, limits, undefined)
      await leave()
    },
  }
}

/** The batches of all partitions listen to its signal. */
function newGeneration(): AbortController {
  const controller = new AbortController()
  setMaxListeners(0, controller.signal)
  return controller
}
