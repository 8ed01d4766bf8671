import { isLiteBusError } from '@litebus/core'
import {
  backoffDelayMs,
  brokerUnavailable,
  sleep,
  withTimeout,
  withTimeoutOr,
  type SubscribeOptions,
} from '@litebus/core/adapter'
import type { GroupTopic, KafkaDriver } from '../driver.ts'
import { membershipFault, missingTopic } from '../errors.ts'
import { joinWaitMs } from '../join-wait.ts'
import type { ResolvedKafkaOptions } from '../options.ts'
import { changeOf, type TopicIdentity } from '../topic-identity.ts'
import { openGroupSession, type GroupSession, type GroupSessionEvents } from './group-session.ts'

/** A member of a consumer group that joins again, however often its session ends. */
export interface GroupMember {
  /** Why the last session ended or could not begin; undefined from the next assignment on. */
  readonly fault: string | undefined
  /**
   * Joins, and resolves with the first assignment.
   *
   * @throws TopologyMismatchError when the topic is missing, or the next offset is out of range.
   * @throws TransportUnavailableError when the group could not be joined.
   */
  start(): Promise<void>
  /** Stops fetching a partition. */
  pause(partition: number): void
  /** Fetches it again. */
  resume(partition: number): void
  /** Commits finished offsets and leaves the group permanently. */
  leave(): Promise<void>
}

/** Dependencies and settings of a group member. */
export interface GroupMemberSetup {
  /** Options of the transport. */
  readonly options: ResolvedKafkaOptions
  /** The Kafka driver. */
  readonly driver: KafkaDriver
  /** Group and topic. */
  readonly request: GroupTopic
  /** Returns a record's ordering key; if undefined, the whole partition is ordered. */
  readonly orderOf: SubscribeOptions['orderOf']
  /** Event callbacks. `onFailed` is called at most once; `leave` must still be called afterwards. */
  readonly events: Omit<GroupSessionEvents, 'onEnded'>
}

/** Failed joins at start that are not logged: the coordinator of a new cluster is still loading. */
const quietJoins = 4

/** A member that has not joined yet. */
export function createGroupMember({
  options,
  driver,
  request,
  orderOf,
  events,
}: GroupMemberSetup): GroupMember {
  const { clock, logger, random } = options
  const over = new AbortController()
  let session: GroupSession | undefined
  let started = false
  let trying = false
  let joinedAt = 0
  /** Consecutive sessions that ended within one session timeout of joining. */
  let shortSessions = 0
  /** Ends the session that is being opened. */
  let opening = new AbortController()
  /** The topic as of the last assignment. */
  let lastLog: TopicIdentity | undefined
  let fault: string | undefined

  const isOver = (): boolean => over.signal.aborted
  const pauseBetween = (attempt: number): Promise<void> =>
    sleep(clock, backoffDelayMs(attempt, options.reconnect, random), over.signal)

  /** Kafka deletes committed offsets with their topic, so their metadata does not always reveal a recreated topic. */
  const onReady: GroupSessionEvents['onReady'] = (assignment) => {
    const [known] = assignment.partitions.values()
    const log = known?.progress.log ?? lastLog
    if (changeOf(lastLog, log) === 'recreated')
      logger.error('a topic was deleted and recreated while it was consumed: unread records are lost', {
        ...request,
      })
    lastLog = log
    fault = undefined
    events.onReady(assignment)
  }

  const open = async (): Promise<GroupSession> => {
    const limit = new AbortController()
    opening = limit
    const session = openGroupSession({
      options,
      driver,
      request,
      orderOf,
      signal: limit.signal,
      events: { ...events, onReady, onEnded: reopen, onFailed: fail },
    })
    try {
      const opened = await withTimeout(session, { clock, limitMs: joinWaitMs(options) })
      joinedAt = clock.monotonic()
      return opened
    } catch (error) {
      limit.abort()
      throw error
    }
  }

  const fail = (error: Error): void => {
    if (isOver()) return
    over.abort()
    if (started) events.onFailed(error)
  }

  const reopen = (error: unknown): void => {
    session = undefined
    if (isOver() || !started) return
    fault = membershipFault(error, options)
    logger.warn('the membership of the group has ended; it joins again', { ...request, reason: fault })
    shortSessions = clock.monotonic() - joinedAt < options.sessionTimeoutMs ? shortSessions + 1 : 0
    void keepTrying()
  }

  const afterFailedJoin = (error: unknown, attempt: number): Promise<void> => {
    fault = membershipFault(error, options)
    logger.warn('the group could not be joined; trying again', { ...request, attempt, reason: fault })
    return pauseBetween(attempt)
  }

  const keepTrying = async (): Promise<void> => {
    // A session that ends while it is opening is reported twice.
    if (trying) return
    trying = true
    // Rejoin at once after one short session, but back off after more: every join rebalances the whole group, and
    // constant rebalances would stall all members.
    if (shortSessions > 1) await pauseBetween(shortSessions - 1)
    for (let attempt = 1; !isOver() && session === undefined; attempt += 1) {
      try {
        const opened = await open()
        if (isOver()) await opened.leave()
        else if (opened.ended) await pauseBetween(attempt)
        else session = opened
      } catch (error) {
        if (isLiteBusError(error)) {
          fail(error)
          break
        }
        await afterFailedJoin(error, attempt)
      }
    }
    trying = false
  }

  /** Retries the first join: the topic lookup showed that the broker is up, so the group may just be still loading. */
  const openFirst = async (): Promise<GroupSession> => {
    const deadline = clock.monotonic() + options.joinTimeoutMs
    for (let attempt = 1; ; attempt += 1) {
      try {
        return await open()
      } catch (error) {
        if (isLiteBusError(error) || isOver() || clock.monotonic() >= deadline) throw error
        await (attempt <= quietJoins ? pauseBetween(attempt) : afterFailedJoin(error, attempt))
      }
    }
  }

  /**
   * Detects a deleted or recreated topic. The client silently retries a missing topic forever, and continues if it is
   * recreated.
   */
  const watchTopic = async (): Promise<void> => {
    const grace = options.missingSourceGraceMs
    const limits = { clock, limitMs: options.connectTimeoutMs }
    let missingSince: number | undefined
    while (!isOver()) {
      await sleep(clock, Math.max(100, grace / 3), over.signal)
      if (isOver()) return
      const found = await withTimeout(driver.describeTopic(request.topic), limits).catch(() => 'unknown')
      if (found !== undefined) missingSince = undefined
      else missingSince ??= clock.monotonic()
      if (missingSince !== undefined && clock.monotonic() - missingSince >= grace)
        fail(missingTopic(request.topic))
      if (session !== undefined) await withTimeoutOr(session.lookAtLog(), limits, undefined)
    }
  }

  return {
    get fault() {
      return fault
    },
    async start() {
      try {
        if ((await driver.describeTopic(request.topic)) === undefined) throw missingTopic(request.topic)
        session = await openFirst()
      } catch (error) {
        over.abort()
        if (isLiteBusError(error)) throw error
        throw brokerUnavailable(
          `cannot consume from ${request.topic}`,
          membershipFault(error, options),
          error,
        )
      }
      started = true
      if (session.ended) reopen(new Error('the session ended with its first assignment'))
      void watchTopic()
    },
    pause(partition) {
      session?.pause([partition])
    },
    resume(partition) {
      session?.resume([partition])
    },
    async leave() {
      over.abort()
      if (session === undefined) opening.abort()
      await session?.leave()
    },
  }
}
