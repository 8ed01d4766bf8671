import {
  maxBufferedBytes,
  type DeliveryFacts,
  type ReturnOptions,
  type SendResult,
  type SubscribeOptions,
} from '@litebus/core/adapter'
import type { EmptyRange, FetchedBatch, FetchedRecord } from '../driver.ts'
import type { Committer } from './committer.ts'
import { readDelivery, readMessage } from './delivery-facts.ts'
import { createKeyedLine } from './keyed-line.ts'
import { createPartitionLine, type OnQueued, type PartitionLine } from './partition-line.ts'
import type { PartitionProgress } from './partition-progress.ts'

/** Identifies a record for settlement: its position, and the assignment that delivered it. */
export interface RecordRef {
  /** The assignment. */
  readonly assignment: Assignment
  /** Partition. */
  readonly partition: number
  /** Offset. */
  readonly offset: bigint
}

/** A record that may be handed out now. */
interface NextRecord {
  /** Reference for settling it. */
  readonly ref: RecordRef
  /** Its message and delivery metadata. */
  readonly facts: DeliveryFacts
}

/** A partition of an assignment. */
interface AssignedPartition {
  /** Its processing progress. */
  readonly progress: PartitionProgress
  /** Its records that are not finished. */
  readonly line: PartitionLine<FetchedRecord>
  /** Offset of the next record to be written, as the last fetch saw it. */
  end: bigint
  /** Consecutive fetches that started at an unexpected offset. */
  misses: number
  /** Start or end offset of the last rejected fetch, which may turn out to be the end of a real gap in the log. */
  beyond: bigint | undefined
}

/** The partitions a member owns from one rebalance to the next. Its records cannot be settled after it ends. */
export interface Assignment {
  /** By partition number. */
  readonly partitions: ReadonlyMap<number, AssignedPartition>
  /** Commits its offsets. */
  readonly committer: Committer
  /** Buffers a fetched batch. Returns false, buffering nothing, if it does not start at the partition's position. */
  take(batch: FetchedBatch): boolean
  /**
   * Moves a partition past the range if its position is within it. A commit that stayed before the range would look like
   * a loss once retention has deleted it.
   */
  skip(range: EmptyRange): void
  /** The next deliverable record, round-robin across partitions; undefined if there is none. */
  next(nowMs: number): NextRecord | undefined
  /**
   * Number of buffered records of a partition. Infinite if its position is too far ahead of the committable offset, or
   * if the buffers of all partitions have reached their byte limit.
   */
  waiting(partition: number): number
  /** Time until the next record becomes deliverable; undefined if waiting alone makes none deliverable. */
  waitMs(nowMs: number): number | undefined
  /** A record is done. */
  finish(ref: RecordRef): Promise<SendResult>
  /** Requeues a record at its position. */
  putBack(ref: RecordRef, how: ReturnOptions, nowMs: number): Promise<SendResult>
  /** Requeues all in-flight records at their positions. */
  rewind(): void
}

const settled: Promise<SendResult> = Promise.resolve('settled')

/** Maximum offsets read past an unfinished record. All of them are redelivered after a crash. */
const mostAhead = 100_000n

/** Misses after which a gap in the log is accepted as real. Each miss makes the client refetch from the gap's start. */
const missesForGap = 3

/**
 * Whether a batch starts at the partition's position. If not, it either predates a seek or an assignment, or the client
 * skipped offsets that hold no record; only the latter recurs on a refetch. Records skipped by mistake would be lost,
 * so a gap is accepted only after several fetches. `later`: the batch has no deliverable records; wait for the next.
 */
function fit(
  known: AssignedPartition,
  { askedFor, first, next, records }: FetchedBatch,
): 'yes' | 'no' | 'later' {
  const { position } = known.progress
  const start = askedFor ?? first
  if (start === position) return 'yes'
  const isEmpty = records.length === 0
  if (isEmpty && askedFor === undefined) {
    if (next > position) known.beyond = next
    return 'later'
  }
  const isGap =
    known.misses >= missesForGap && start !== undefined && start > position && start === known.beyond
  if (isGap) return 'yes'
  if (askedFor === undefined) known.beyond = start
  known.misses += 1
  return 'no'
}

/** Creates an assignment with each partition at its start offset. */
export function createAssignment(
  { source, orderOf }: Pick<SubscribeOptions, 'source' | 'orderOf'>,
  progresses: ReadonlyMap<number, PartitionProgress>,
  committer: Committer,
): Assignment {
  /** Bytes of the records that wait to be handed out, in total and by partition. */
  let queuedBytes = 0
  const queuedBytesOf = new Map<number, number>()
  const newLine = (partition: number): PartitionLine<FetchedRecord> => {
    const count: OnQueued<FetchedRecord> = ({ value }, change) => {
      const bytes = change * (value?.byteLength ?? 0)
      queuedBytes += bytes
      queuedBytesOf.set(partition, (queuedBytesOf.get(partition) ?? 0) + bytes)
    }
    return orderOf === undefined
      ? createPartitionLine(count)
      : createKeyedLine((record) => orderOf({ message: readMessage(record, source) }), count)
  }
  const partitions = new Map(
    [...progresses].map(([partition, progress]): [number, AssignedPartition] => [
      partition,
      {
        progress,
        line: newLine(partition),
        end: progress.position,
        misses: 0,
        beyond: undefined,
      },
    ]),
  )
  const numbers = [...partitions.keys()]
  let turn = 0

  const nextOf = (partition: number, nowMs: number): NextRecord | undefined => {
    const { line, progress } = partitions.get(partition) ?? {}
    const taken = line?.take(nowMs)
    if (taken === undefined) return undefined
    const { record, handedOut } = taken
    const { offset } = record
    const retry = progress?.retryOf(offset)
    const mayBeFormer = offset < (progress?.formerUntil ?? 0n)
    return {
      ref: { assignment, partition, offset },
      facts: readDelivery(record, { source, partition, handedOut, retry, mayBeFormer }),
    }
  }

  const assignment: Assignment = {
    partitions,
    committer,
    take(batch) {
      const known = partitions.get(batch.partition)
      if (known === undefined) return true
      const { progress, line } = known
      const { next, end, records } = batch
      const fits = fit(known, batch)
      if (fits !== 'yes') return fits === 'later'
      known.misses = 0
      known.beyond = undefined
      known.end = end
      const fresh = records.filter(({ offset }) => offset >= progress.position)
      line.add(fresh)
      progress.fetched(
        fresh.map(({ offset }) => offset),
        next,
      )
      // A batch without records can still advance the committable offset.
      if (fresh.length === 0 && progress.dirty) committer.touch()
      return true
    },
    skip({ partition, from, to }) {
      const known = partitions.get(partition)
      if (known === undefined) return
      const { position } = known.progress
      if (position < from || position >= to) return
      const end = known.end > to ? known.end : to
      assignment.take({ partition, askedFor: position, first: position, next: to, end, records: [] })
    },
    next(nowMs) {
      for (let tried = 0; tried < numbers.length; tried += 1) {
        turn = (turn + 1) % numbers.length
        const found = nextOf(numbers[turn] ?? 0, nowMs)
        if (found !== undefined) return found
      }
      return undefined
    },
    waiting(partition) {
      const { line, progress } = partitions.get(partition) ?? {}
      if (line === undefined || progress === undefined) return 0
      // A partition with an empty buffer is always fetched, so that other partitions cannot starve it.
      if (queuedBytes >= maxBufferedBytes && (queuedBytesOf.get(partition) ?? 0) > 0)
        return Number.POSITIVE_INFINITY
      return progress.position - progress.committable > mostAhead ? Number.POSITIVE_INFINITY : line.waiting
    },
    waitMs(nowMs) {
      const waits = [...partitions.values()].flatMap(({ line }) => line.waitMs(nowMs) ?? [])
      return waits.length === 0 ? undefined : Math.min(...waits)
    },
    finish({ partition, offset }) {
      const { line, progress } = partitions.get(partition) ?? {}
      line?.finish(offset)
      // An earlier record is unfinished, so there is nothing to commit yet. This one is committed once that gap closes.
      return progress?.finish(offset) === true ? committer.request() : settled
    },
    async putBack({ partition, offset }, { delayMs = 0, attempt, firstFailureAt }, nowMs) {
      const { line, progress } = partitions.get(partition) ?? {}
      line?.putBack(offset, delayMs > 0 ? nowMs + delayMs : 0)
      if (attempt === undefined) return 'settled'
      const firstFailureAtMs = firstFailureAt?.getTime()
      progress?.returned(offset, {
        attempt,
        ...(firstFailureAtMs === undefined ? {} : { firstFailureAtMs }),
      })
      return committer.request()
    },
    rewind() {
      for (const { line } of partitions.values()) line.rewind()
    },
  }
  return assignment
}
