import { OptionsError } from '@litebus/core'
import { unpatched } from '@litebus/core/adapter'
import { sharedGroup } from '../errors.ts'
import type { GroupTopic, KafkaMembership, MembershipEvents, OffsetToCommit } from '../driver.ts'
import type { KafkaJsBatchPayload, KafkaJsConsumer } from './client-shape.ts'
import { emptyBatch, fetchedBatch, nextOf, offsetOf, type BatchEvent } from './fetched-batch.ts'
import { createGapSearch } from './gap-search.ts'
import { unreadable } from './kafkajs-errors.ts'
import type { ClientInUse } from './own-clients.ts'

/** Number of partitions whose batches may wait for buffer space concurrently. */
const concurrentPartitions = 16

/** Dependencies and settings of a group member. */
export interface MembershipSetup {
  /** Event callbacks. */
  readonly events: MembershipEvents
  /** Whether fetched records bypass client instrumentation. */
  readonly recorded: boolean
  /** Control over the member's connections. */
  readonly connections: Pick<ClientInUse, 'release' | 'destroy'>
  /** First offset that a partition holds. */
  readonly firstOffset: (partition: number) => Promise<bigint>
  /** Topics that members of the group consume beside this one, where that matters. */
  readonly otherTopics: () => Promise<readonly string[]>
}

/** Payload of the `GROUP_JOIN` event. */
interface GroupJoin {
  /** Its partitions by topic. */
  readonly memberAssignment: Readonly<Record<string, readonly number[]>>
  /** Whether this member is the group leader, which computed the assignment. */
  readonly isLeader?: boolean
}

/** Joins the group with a new consumer, which never restarts itself. */
export async function joinGroup(
  consumer: KafkaJsConsumer,
  request: GroupTopic,
  { events, recorded, connections, firstOffset, otherTopics }: MembershipSetup,
): Promise<KafkaMembership> {
  const { topic } = request
  requireEvents(consumer)
  let commitOnce: KafkaJsBatchPayload['commitOffsetsIfNecessary'] | undefined
  const joining: { failure?: unknown } = {}
  let joined = false
  let left = false
  let joins = 0
  /** After a crash, the client throws on pause and seek, and reports the crash only later. */
  let stopped = false

  const seek = (partition: number, offset: bigint): void => {
    if (!stopped) consumer.seek({ topic, partition, offset: String(offset) })
  }
  const gaps = createGapSearch({ seek, firstOffset })

  const listen = (name: string, listener: (payload: never) => void): void => {
    const event = consumer.events[name]
    if (event === undefined) return
    consumer.on(event as never, ({ payload }: { readonly payload: never }) => {
      if (!left) listener(payload)
    })
  }
  /** No partitions: either there are more members than partitions, or the group leader assigned a different topic. */
  const withoutPartitions = async (join: number): Promise<void> => {
    const others = await otherTopics().catch(() => [])
    if (left || join !== joins) return
    if (others.length > 0) events.onEnded(sharedGroup(request, others))
    else events.onAssigned([])
  }
  listen('GROUP_JOIN', ({ memberAssignment, isLeader }: GroupJoin) => {
    gaps.forget()
    joins += 1
    const partitions = memberAssignment[topic] ?? []
    if (partitions.length > 0 || isLeader) events.onAssigned(partitions)
    else void withoutPartitions(joins)
  })
  // The group leader assigns its own topic, even to members that subscribe to another.
  listen('RECEIVED_UNSUBSCRIBED_TOPICS', (received: { readonly topicsNotSubscribed: readonly string[] }) => {
    events.onEnded(sharedGroup(request, received.topicsNotSubscribed))
  })
  listen('REBALANCING', () => {
    void events.onRebalancing()
  })
  listen('HEARTBEAT', () => {
    events.onAnswer()
  })
  listen('REQUEST', ({ apiName }: { readonly apiName: string }) => {
    if (apiName === 'Fetch') events.onAnswer()
  })
  listen('STOP', () => {
    stopped = true
  })
  listen('CRASH', ({ error }: { readonly error: unknown }) => {
    stopped = left = true
    connections.destroy()
    const reason = unreadable(error, topic) ?? error
    if (joined) events.onEnded(reason)
    else joining.failure = reason
  })
  // The client skips batches without deliverable records, and reports them only through this event.
  listen('START_BATCH_PROCESS', (batch: BatchEvent) => {
    if (batch.batchSize > 0) return
    if (batch.firstOffset === null) gaps.nothingFrom(batch.partition, BigInt(batch.lastOffset))
    else void events.onRecords(emptyBatch(batch))
  })

  const eachBatch = async (payload: KafkaJsBatchPayload): Promise<void> => {
    const { batch } = payload
    commitOnce = (offsets) => payload.commitOffsetsIfNecessary(offsets)
    if (left || payload.isStale()) return
    const next = nextOf(batch)
    const from = offsetOf(batch.fetchedOffset)
    const askedFor = from === undefined ? undefined : gaps.cameFrom(batch.partition, from, next)
    // Records from before the gap being searched have already been handled.
    if (from === undefined || askedFor !== undefined)
      await events.onRecords(fetchedBatch(batch, { askedFor, next }))
    payload.resolveOffset(String(next - 1n))
  }

  await consumer.connect()
  await consumer.subscribe({ topics: [topic], fromBeginning: true })
  const settings: Parameters<KafkaJsConsumer['run']>[0] = {
    autoCommit: false,
    eachBatchAutoResolve: false,
    partitionsConsumedConcurrently: concurrentPartitions,
    eachBatch,
  }
  await (recorded ? unpatched(consumer, 'run')(settings) : consumer.run(settings))
  if ('failure' in joining) throw asError(joining.failure)
  joined = true

  return {
    async commit(offsets) {
      // The batch's commit function tries once; `commitOffsets` retries by itself, even after the next rebalance.
      if (commitOnce !== undefined)
        await commitOnce({ topics: [{ topic, partitions: offsets.map(commitOf) }] })
      else await consumer.commitOffsets(offsets.map((offset) => ({ topic, ...commitOf(offset) })))
    },
    seek(partition, offset) {
      gaps.forget(partition)
      seek(partition, offset)
    },
    pause(partitions) {
      if (!stopped) consumer.pause([{ topic, partitions: [...partitions] }])
    },
    resume(partitions) {
      if (!stopped) consumer.resume([{ topic, partitions: [...partitions] }])
    },
    async leave() {
      if (left) return
      stopped = left = true
      connections.release()
      await consumer.disconnect()
    },
  }
}

/** Without these events, the transport could not tell when an assignment starts or ends. */
function requireEvents(consumer: { readonly events?: KafkaJsConsumer['events'] }): void {
  const missing = ['GROUP_JOIN', 'REBALANCING', 'CRASH'].filter((name) => !hasEvent(consumer, name))
  if (missing.length === 0) return
  throw new OptionsError('kafkaTransport', [
    `expected a client whose consumers have the events of KafkaJS, found none called ${missing.join(', ')}; a client of @confluentinc/kafka-javascript goes through confluentClient`,
  ])
}

/** Some clients have the property and throw when it is read. */
function hasEvent(consumer: { readonly events?: KafkaJsConsumer['events'] }, name: string): boolean {
  try {
    return consumer.events?.[name] !== undefined
  } catch {
    return false
  }
}

function commitOf({ partition, offset, metadata }: OffsetToCommit): {
  partition: number
  offset: string
  metadata: string
} {
  return { partition, offset: String(offset), metadata }
}

function asError(value: unknown): Error {
  return value instanceof Error ? value : new Error(String(value))
}
