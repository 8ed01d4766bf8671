import type { MessageState } from '../../api/messages/message-state.ts'
import type { StoredMessage } from '../../api/messages/new-message.ts'
import type { FailureRecord } from '../queue/lease.ts'

/** An operator's message filter. All given fields must match; times refer to creation. */
export interface MessageFilter {
  /** Exactly these ids. */
  readonly ids?: readonly string[]
  /** Any of these states. */
  readonly states?: readonly MessageState[]
  /** Any of these contract names. */
  readonly contracts?: readonly string[]
  /** Any of these tenants; the empty string stands for no tenant. */
  readonly tenants?: readonly string[]
  /**
   * Any of these handler groups. After retention has deleted its payload, a message counts as one of the group
   * `default`, unless its own group has its own retention.
   */
  readonly groups?: readonly string[]
  /** This ordering key. */
  readonly orderingKey?: string
  /** This code of the last failure (parked messages). */
  readonly failureCode?: string
  /** Created at or after. */
  readonly createdFrom?: Date
  /** Created before. */
  readonly createdBefore?: Date
}

/** One page request: keyset pagination, newest last. */
export interface MessageQuery extends MessageFilter {
  /** Rows per page, 1 to 1000. @defaultValue 100 */
  readonly limit?: number
  /** Cursor from the previous page; absent for the first page. */
  readonly after?: string
}

/** A message with its processing state. */
export interface MessageRecord {
  /** The message; if retention deleted its payload, the body is empty and everything optional may be absent. */
  readonly message: StoredMessage
  /** Whether retention has deleted the payload. */
  readonly payload: 'stored' | 'deleted'
  /** Its processing state. */
  readonly state: MessageState
  /** Attempts made so far since the last requeue; 0 once it has succeeded. */
  readonly attempts: number
  /** When it becomes due, if it is waiting. */
  readonly dueAt?: Date
  /** When it succeeded or was parked. */
  readonly endedAt?: Date
  /** When it failed first. */
  readonly firstFailureAt?: Date
  /** Failed attempts, oldest first, at most the last 20. */
  readonly failures: readonly FailureRecord[]
}

/** One page of messages. */
export interface MessagePage {
  /** Messages in the order of their sequence. */
  readonly records: readonly MessageRecord[]
  /** Cursor for the next page; absent on the last one. */
  readonly next?: string
}

/** What a requeue did. */
export interface RequeueResult {
  /** Parked messages that matched the filter, within the limit. */
  readonly requested: number
  /** Messages that are pending again. */
  readonly requeued: number
}

/** Counts of messages that have not succeeded, by state, and the age of the oldest due one. */
export interface StatusCounts {
  /** Waiting for the first attempt, whether due now or later. */
  readonly awaiting: number
  /** Under a lease that has not expired. */
  readonly leased: number
  /** Waiting for another attempt, also because a lease has expired. */
  readonly retryScheduled: number
  /** Dead letters. */
  readonly parked: number
  /** How many of the dead letters in `parked` an operator has cancelled. Absent if there are none. */
  readonly cancelled?: number
  /**
   * The age of the oldest due message in milliseconds, ignoring messages that wait behind a dead letter, or behind a
   * waiting workflow with an explicit `onWait: 'holdKey'`. Absent if no message is due.
   */
  readonly oldestDueAgeMs?: number
  /** Ordering keys with a dead letter; processors set to `skip` still process these keys. */
  readonly keysBlocked: number
  /** Present if the backlog has more than 10 000 messages, and the store has estimated its counts and its age. */
  readonly isEstimate?: true
}

/** The messages of one group that have not succeeded. Each is in one of the counts, unless it was cancelled. */
export interface GroupCounts extends Omit<
  StatusCounts,
  'awaiting' | 'cancelled' | 'keysBlocked' | 'isEstimate'
> {
  /** The name of the group, or `default`. */
  readonly group: string
  /** Due, and waiting for the first attempt. */
  readonly awaiting: number
  /** Not due yet, and not failed: sent with a delay, or waiting for a time, a signal, a child or a rate limit. */
  readonly delayed: number
}

/** The counts for gauges. */
export interface QueueStatistics extends StatusCounts {
  /** The groups that have messages. Without it, the gauges show the totals as the default group. */
  readonly groups?: readonly GroupCounts[]
}

/** What one retention run may delete. */
export interface RetentionRequest {
  /** Succeeded messages older than this lose their payload, in milliseconds. @defaultValue 7 days */
  readonly retentionMs?: number
  /**
   * The id and idempotency key of a succeeded message are deleted after this time, in milliseconds, but not before its
   * payload. If a handler has sent the message, the message of that handler must have ended this long ago too.
   * @defaultValue 30 days
   */
  readonly dedupRetentionMs?: number
  /** Limit per run on payloads, and separately on identities. @defaultValue 10 000 */
  readonly limit?: number
}

/**
 * For a store that is one of several partitions. Takes senders that the store does not know, and returns those that no other partition
 * has had unfinished within `ageMs`. The records of what any other sender has sent are kept. It never rejects.
 */
export type EndedElsewhere = (senderIds: readonly string[], ageMs: number) => Promise<readonly string[]>

/** The handler groups to which a retention run applies. */
export interface RetentionScope {
  /** Names of groups other than the default one. */
  readonly groups: readonly string[]
  /** Whether it applies to all other groups instead. */
  readonly isExcluded: boolean
  /**
   * The `next` cursor of the previous run with the same groups. With it, the messages of other groups are read only
   * once.
   */
  readonly after?: string | undefined
}

/** How far a retention run for some groups has come. */
export interface RetentionProgress {
  /** The number of messages that the run has read. If it is below the limit, nothing is left to delete. */
  readonly examined: number
  /** Cursor for the next run. */
  readonly next?: string | undefined
}

/** What a retention run deleted. */
export interface RetentionResult {
  /** Payloads deleted. */
  readonly payloads: number
  /** Identities and keys deleted. */
  readonly identities: number
  /**
   * The identities that have counted towards the limit of the run, but were kept, because the message that sent them has
   * not ended long enough ago. Later runs get past them. @defaultValue 0
   */
  readonly held?: number
}

/** Version and state of the schema of a store. */
export interface SchemaInfo {
  /** Version that is installed; 0 when none is. */
  readonly installed: number
  /** Version that this package works with. */
  readonly expected: number
}
