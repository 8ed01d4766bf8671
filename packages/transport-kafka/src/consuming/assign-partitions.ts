import { backoffDelayMs, type SubscribeOptions } from '@litebus/core/adapter'
import type { GroupTopic, KafkaDriver, KafkaMembership } from '../driver.ts'
import { offsetOutOfRange, safeText } from '../errors.ts'
import type { ResolvedKafkaOptions } from '../options.ts'
import { changeOf } from '../topic-identity.ts'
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
  driver: Pick<KafkaDriver, 'committedOffsets' | 'offsetBounds' | 'identifyTopic'>,
  request: GroupTopic & { readonly partitions: readonly number[] },
  { onOffsetOutOfRange, logger }: Pick<ResolvedKafkaOptions, 'onOffsetOutOfRange' | 'logger'>,
): Promise<ReadonlyMap<number, ProgressStart>> {
  const { topic, group, partitions } = request
  const [committed, bounds, log] = await Promise.all([
    driver.committedOffsets(request),
    driver.offsetBounds(topic),
    driver.identifyTopic(topic).catch(() => {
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
      const { retries, formerUntil = end, log: logThen } = readCommitMetadata(found.metadata)
      const { offset } = found
      const isInRange = offset >= first && offset <= end
      const change = changeOf(logThen, log)
      const place = { topic, group, partition, committed: String(offset) }
      if (change === 'recreated' || (change === 'recreatedOrMoved' && !isInRange)) {
        logger.error('a topic was deleted and recreated: it is read from its first record', place)
        return [partition, { offset: first, isCommitted: false, log }]
      }
      if (isInRange && change === 'none') {
        // An idle partition needs a commit too, so that its metadata names the cluster before a move.
        const isCommitted = logThen?.cluster !== undefined || log?.cluster === undefined
        return [partition, { offset, isCommitted, retries, formerUntil, log: log ?? logThen }]
      }
      if (isInRange) {
        // Kafka deletes a group's offsets with their topic, so one that names another topic was most likely mirrored.
        if (change === 'moved')
          logger.info('the group resumes at an offset that was copied from another cluster', place)
        else
          logger.warn(
            'the group resumes at an offset that was committed for another topic id: this is right after a move to another cluster; if the topic was deleted and recreated, reset the offsets of the group',
            place,
          )
        // `retries` and `formerUntil` refer to the offsets of the other topic.
        return [partition, { offset, isCommitted: false, log }]
      }
      const error = offsetOutOfRange({ ...request, partition, expected: offset, first, end })
      if (onOffsetOutOfRange === 'fail') throw error
      logger.error(error.message, { code: error.code, partition })
      return [partition, { offset: first, isCommitted: false, log }]
    }),
  )
}

function holdsRecords(bounds: { readonly first: bigint; readonly end: bigint } | undefined): boolean {
  return bounds !== undefined && bounds.end > bounds.first
}
