import { isLiteBusError } from '@litebus/core'
import { backoffDelayMs, sleep, type SubscribeOptions } from '@litebus/core/adapter'
import type { EmptyRange, FetchedBatch, GroupTopic, KafkaDriver, KafkaMembership } from '../driver.ts'
import { offsetOutOfRange, safeText } from '../errors.ts'
import type { ResolvedKafkaOptions } from '../options.ts'
import { changeOf } from '../topic-identity.ts'
import { assignPartitions } from './assign-partitions.ts'
import type { Assignment } from './assignment.ts'
import { writeCommitMetadata } from './commit-metadata.ts'
import type { PartitionProgress } from './partition-progress.ts'

/** Callbacks of a group session. */
export interface GroupSessionEvents {
  /** There is an assignment whose records may be handed out. */
  readonly onReady: (assignment: Assignment) => void
  /** The assignment ended; its deliveries can no longer be settled. */
  readonly onLost: () => void
  /** The connection was lost, which revokes in-flight deliveries; the assignment itself may survive. */
  readonly onSuspended: (assignment: Assignment) => void
  /** Records came, or the broker answers again; resolves when the partition may be fetched again. */
  readonly onRecords: (assignment: Assignment, partition: number) => Promise<void>
  /** The session ended unexpectedly; a new session may succeed. */
  readonly onEnded: (error: unknown) => void
  /** The session failed with an error that a new session would hit too. */
  readonly onFailed: (error: Error) => void
}

/** One membership of a group, from its first assignment to its end. */
export interface GroupSession extends Pick<KafkaMembership, 'pause' | 'resume'> {
  /** True once it is over, however it ended. */
  readonly ended: boolean
  /** Checks that the topic id is unchanged since the assignment. A recreated topic is read from the beginning. */
  lookAtLog(): Promise<void>
  /** Commits what is finished and leaves the group. */
  leave(): Promise<void>
}

/** Dependencies and settings of a group session. */
export interface GroupSessionSetup {
  /** Options of the transport. */
  readonly options: ResolvedKafkaOptions
  /** The Kafka driver. */
  readonly driver: KafkaDriver
  /** Group and topic. */
  readonly request: GroupTopic
  /** Returns a record's ordering key; if undefined, the whole partition is ordered. */
  readonly orderOf: SubscribeOptions['orderOf']
  /** Event callbacks. */
  readonly events: GroupSessionEvents
  /** Ends the session, even while it is opening. */
  readonly signal: AbortSignal
}

/** Consecutive fetches starting at the wrong offset after which the partition's offset range is checked. */
const missesBeforeDoubt = 2

/**
 * Joins the group, and resolves with the first assignment.
 *
 * @throws TopologyMismatchError when the next offset is out of range; whatever the client throws otherwise.
 */
export async function openGroupSession(setup: GroupSessionSetup): Promise<GroupSession> {
  const { options, driver, request, orderOf, events, signal } = setup
  const { clock, logger } = options
  const first = Promise.withResolvers<undefined>()
  const over = new AbortController()
  let assignment: Assignment | undefined
  let suspended = false
  let generation = 0
  let preparing: Promise<void> = Promise.resolve()
  /** The latest of each partition. */
  const emptyRanges = new Map<number, EmptyRange>()

  const lose = (): void => {
    generation += 1
    suspended = false
    emptyRanges.clear()
    const lost = assignment
    assignment = undefined
    lost?.committer.end()
    if (lost !== undefined) events.onLost()
  }
  const end = (): void => {
    over.abort()
    lose()
  }
  const fail = (error: Error): void => {
    if (over.signal.aborted) return
    end()
    first.reject(error)
    events.onFailed(error)
  }

  const prepare = async (mine: number, partitions: readonly number[]): Promise<void> => {
    for (let attempt = 1; generation === mine; attempt += 1) {
      try {
        const found = await assignPartitions(
          { options, driver, request: { ...request, orderOf }, joined },
          partitions,
        )
        if (generation !== mine) return
        assignment = found
        logger.info('partitions are assigned', { ...request, partitions: partitions.join(' ') })
        // Commit the start offset of a group that has none, so that records deleted before being read are detected.
        found.committer.touch()
        for (const range of emptyRanges.values()) found.skip(range)
        first.resolve(undefined)
        events.onReady(found)
        // The client remembers what was paused in the assignment before.
        if (partitions.length > 0) (await joined).resume(partitions)
        return
      } catch (error) {
        if (isLiteBusError(error, 'TOPOLOGY_MISMATCH')) {
          fail(error)
          return
        }
        const reason = safeText(error, options)
        logger.warn('committed offsets could not be read; trying again', { ...request, attempt, reason })
        await sleep(clock, backoffDelayMs(attempt, options.reconnect, options.random), over.signal)
      }
    }
  }

  const assign = (partitions: readonly number[]): void => {
    lose()
    if (over.signal.aborted) return
    preparing = prepare(generation, partitions)
  }

  const answered = (): void => {
    if (!suspended || assignment === undefined) return
    suspended = false
    assignment.committer.touch()
    events.onReady(assignment)
  }

  const take = async (batch: FetchedBatch): Promise<void> => {
    const { partition } = batch
    await preparing
    const mine = assignment
    const known = mine?.partitions.get(partition)
    if (mine === undefined || known === undefined) return
    if (mine.take(batch)) {
      const range = emptyRanges.get(partition)
      if (range !== undefined) mine.skip(range)
      await events.onRecords(mine, partition)
      return
    }
    // The batch predates a seek or an assignment, or the client reset its offset because ours is out of range.
    const { progress } = known
    const membership = await joined
    membership.seek(partition, progress.position)
    if (known.misses < missesBeforeDoubt) return
    const { first: lowest = 0n, end: highest = 0n } =
      (await driver.offsetBounds(request.topic)).get(partition) ?? {}
    if (mine !== assignment || (progress.position >= lowest && progress.position <= highest)) return
    await putRight(membership, { partition, progress, lowest, highest })
  }

  /** The client may have committed the offset it reset to. Commits ours, so that the gap stays detectable. */
  const putRight = async (
    membership: KafkaMembership,
    { partition, progress, lowest, highest }: Gap,
  ): Promise<void> => {
    const point = progress.commitPoint()
    const { offset } = point
    const expected = offset < lowest ? offset : progress.position
    const error = offsetOutOfRange({ ...request, partition, expected, first: lowest, end: highest })
    const metadata = writeCommitMetadata(point)
    await membership.commit([{ partition, offset, metadata }]).catch(() => undefined)
    if (options.onOffsetOutOfRange === 'fail') fail(error)
    else assign([...(assignment?.partitions.keys() ?? [])])
  }

  const joined = driver.join(request, {
    onAssigned: assign,
    async onRebalancing() {
      const committed = assignment?.committer.flush()
      lose()
      await committed
    },
    async onRecords(batch) {
      answered()
      try {
        await take(batch)
      } catch (error) {
        logger.warn('fetched records could not be buffered; they are fetched again', {
          ...request,
          reason: safeText(error, options),
        })
      }
    },
    onEmptyRange(range) {
      emptyRanges.set(range.partition, range)
      assignment?.skip(range)
    },
    onAnswer: answered,
    onConnectionLost() {
      if (suspended || assignment === undefined) return
      suspended = true
      events.onSuspended(assignment)
    },
    onEnded(error) {
      if (over.signal.aborted) return
      if (isLiteBusError(error)) {
        fail(error)
        return
      }
      end()
      first.reject(error)
      events.onEnded(error)
    },
  })
  first.promise.catch(() => undefined)

  const leave = async (): Promise<void> => {
    await assignment?.committer.flush()
    end()
    first.reject(new Error('the session was ended before its first assignment'))
    await (await joined).leave()
  }
  signal.addEventListener('abort', () => void leave().catch(() => undefined), { once: true })

  const current = (): Assignment | undefined => assignment
  const lookAtLog = async (): Promise<void> => {
    const mine = assignment
    if (mine === undefined || mine.partitions.size === 0) return
    const log = await driver.identifyTopic(request.topic)
    if (mine !== assignment || log === undefined) return
    const progresses = [...mine.partitions.values()].map(({ progress }) => progress)
    if (progresses.every((progress) => changeOf(progress.log, log) === 'none')) {
      // The topic id could not be read at assignment; use this one for later comparisons.
      const unnamed = progresses.filter((progress) => progress.log === undefined)
      for (const progress of unnamed) progress.nameLog(log)
      if (unnamed.length > 0) mine.committer.touch()
      return
    }
    assign([...mine.partitions.keys()])
    await preparing
    // Without a seek, the client would wait at its old offset until a record appears there.
    for (const [partition, { progress }] of current()?.partitions ?? [])
      membership.seek(partition, progress.position)
  }

  const membership = await joined
  try {
    await first.promise
  } catch (error) {
    // A refused start closes the transport. A member that had not left by then would hold up the group until it expires.
    await leave().catch(() => undefined)
    throw error
  }
  return {
    get ended() {
      return over.signal.aborted
    },
    lookAtLog,
    leave,
    pause: (partitions) => {
      membership.pause(partitions)
    },
    resume: (partitions) => {
      membership.resume(partitions)
    },
  }
}

interface Gap {
  readonly partition: number
  readonly progress: PartitionProgress
  readonly lowest: bigint
  readonly highest: bigint
}
