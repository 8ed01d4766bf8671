import { backoffDelayMs, type SubscribeOptions } from '@litebus/core/adapter'
import type { GroupTopic, KafkaDriver, KafkaMembership } from '../driver.ts'
import { offsetOutOfRange, safeText } from '../errors.ts'
import type { ResolvedKafkaOptions } from '../options.ts'
import { createAssignment, type Assignment } from './assignment.ts'
import { readCommitMetadata } from './commit-metadata.ts'
import { createCommitter } from './committer.ts'
import { createPartitionProgress, type ProgressStart } from './partition-progress.ts'

/** Group, topic and the function that returns a record's ordering key. */
interface OrderedTopic extends GroupTopic, Pick<SubscribeOptions, 'orderOf'> {}

/** Dependencies of {@link assignPartitions}. */
export interface AssignPartitionsSetup {
  /** Options of the transport. */
  readonly options: ResolvedKafkaOptions
  /** The Kafka driver. */
  readonly driver: KafkaDriver
  /** Group and topic. */
  readonly request: OrderedTopic
  /** The membership; resolves once the group is joined. */
  readonly joined: Promise<Pick<KafkaMembership, 'commit'>>
}

/**
 * Looks up the start offsets of a new assignment.
 *
 * @throws TopologyMismatchError when a committed offset is out of range.
 */
export async function assignPartitions(
  { options, driver, request: { group, topic, orderOf }, joined }: AssignPartitionsSetup,
  partitions: readonly number[],
): Promise<Assignment> {
  const request = { group, topic }
  const starts = await findStarts(driver, { ...request, partitions }, options)
  const progresses = new Map(
    [...starts].map(([partition, start]) => [partition, createPartitionProgress(start)]),
  )
  const committer = createCommitter({
    membership: { commit: async (offsets) => (await joined).commit(offsets) },
    partitions: progresses,
    intervalMs: options.commitIntervalMs,
    count: options.commitCount,
    onFailure: (error) => {
      options.logger.warn('offsets could not be committed; they are tried again', {
        ...request,
        reason: safeText(error, options),
      })
    },
    pauseMs: (failures) => backoffDelayMs(failures, options.reconnect, options.random),
    clock: options.clock,
  })
  return createAssignment({ source: topic, orderOf }, progresses, committer)
}

/**
 * The start offset of each partition: the committed offset, else the first record. Clients silently skip deleted
 * records, so the offset range is checked before anything is delivered.
 *
 * @throws TopologyMismatchError when records are gone and the options say `fail`.
 */
export async function findStarts(
  driver: Pick<KafkaDriver, 'committedOffsets' | 'offsetBounds' | 'topicId'>,
  request: GroupTopic & { readonly partitions: readonly number[] },
  { onOffsetOutOfRange, logger }: Pick<ResolvedKafkaOptions, 'onOffsetOutOfRange' | 'logger'>,
): Promise<ReadonlyMap<number, ProgressStart>> {
  const { topic, group, partitions } = request
  const [committed, bounds, log] = await Promise.all([
    driver.committedOffsets(request),
    driver.offsetBounds(topic),
    driver.topicId(topic).catch(() => {
      logger.warn('the topic id could not be read: until it can be, a recreated topic is not detected', {
        topic,
        group,
      })
      return undefined
    }),
  ])
  // By default, offsets expire a week after a group was last active; the topic is then read from the beginning again.
  const unread = partitions.filter(
    (partition) => !committed.has(partition) && holdsRecords(bounds.get(partition)),
  )
  if (unread.length > 0)
    logger.warn(
      'the group has no committed offsets for partitions that hold records: they are read from the first one',
      {
        topic,
        group,
        partitions: unread.join(' '),
      },
    )
  return new Map(
    partitions.map((partition): [number, ProgressStart] => {
      const { first, end } = bounds.get(partition) ?? { first: 0n, end: 0n }
      const found = committed.get(partition)
      if (found === undefined) return [partition, { offset: first, isCommitted: false, log }]
      // Metadata without `formerUntil` was committed by an earlier version, which may have stored any record now in the
      // log.
      const { retries, formerUntil = end, log: logThen = log } = readCommitMetadata(found.metadata)
      if (log !== undefined && logThen !== log) {
        logger.error('a topic was deleted and recreated: it is read from its first record', {
          topic,
          group,
          partition,
          committed: String(found.offset),
        })
        return [partition, { offset: first, isCommitted: false, log }]
      }
      if (found.offset >= first && found.offset <= end)
        return [partition, { offset: found.offset, isCommitted: true, retries, formerUntil, log: logThen }]
      const error = offsetOutOfRange({ ...request, partition, expected: found.offset, first, end })
      if (onOffsetOutOfRange === 'fail') throw error
      logger.error(error.message, { code: error.code, partition })
      return [partition, { offset: first, isCommitted: false, log }]
    }),
  )
}

function holdsRecords(bounds: { readonly first: bigint; readonly end: bigint } | undefined): boolean {
  return bounds !== undefined && bounds.end > bounds.first
}
