import type { Axis } from '../../api/messages/message-state.ts'
import type { Finding, ServiceInstance } from '../runtime/instance-registry.ts'
import type { MessageSummary } from './message-summary.ts'
import type { ActionClaims } from './action-claims.ts'
import type { FamilyStore } from './family-store.ts'
import type { Listed, ListRange } from './list-range.ts'
import type { RedriveRecord } from './redrive-audit.ts'
import type { RerunStore } from './rerun-store.ts'
import type { WorkStore } from './work-store.ts'
import type { ReplayStore } from './replay-store.ts'

/** A field by which messages can be found. */
export type SearchField = 'id' | 'sourceId' | 'orderingKey' | 'correlationId' | 'causationId'

/** An ordering key that has a dead letter. */
export interface BlockedKey {
  /** Its earliest dead letter, which names the key, the tenant and the handler group. */
  readonly blockedBy: MessageSummary
  /** Number of its dead letters. */
  readonly deadLetters: number
  /** Number of its messages that are waiting. */
  readonly waiting: number
}

/** A running bus. */
export interface LiveInstance extends ServiceInstance {
  /** Time of its last heartbeat. */
  readonly seenAt: Date
  /** The database user that it connects as. */
  readonly user?: string
}

/** A timer that has not fired. */
export interface PendingTimer {
  /** Contract of its message. */
  readonly contractName: string
  /** Version of that contract. A store sets it only for `withVersions`. */
  readonly contractVersion?: number
  /** Its business key. */
  readonly key: string
  /** Its tenant. */
  readonly tenantId?: string
  /** In a view of several partitions, the one that has it. */
  readonly partition?: string
  /** When it fires. */
  readonly dueAt: Date
  /** For a recurring timer: its interval, or its cron expression and time zone. */
  readonly recurrence?: string
  /** The encryption key of its payload. */
  readonly encryptionKey?: string
  /** The id and the stored body of its message. A store sets this only for `messagesOf`. */
  readonly message?: { readonly id: string; readonly body: Uint8Array }
}

/** One redrive or purge. */
export interface RedriveSummary {
  /** Its first audit entry. */
  readonly first: Pick<RedriveRecord, 'redriveId' | 'at' | 'approver' | 'reason' | 'target'>
  /** Number of dead letters that it has removed from their place. */
  readonly settled: number
  /** How many of those have moved as a parent or child of a selected one; absent if none. */
  readonly relatives?: number
}

/** Messages that were stored in the same interval, and that ended in the same interval and state. */
export interface Cohort {
  /** Their number. */
  readonly count: number
  /** When the first was stored, in milliseconds since the epoch. */
  readonly createdAt: number
  /** When and how they ended; absent if they are unfinished. */
  readonly end?: {
    readonly at: number
    readonly state: 'succeeded' | 'parked'
    /** Set if their outcome is `cancelled`, which occurs in both states. */
    readonly isCancelled?: boolean
  }
}

/** The messages that were unfinished at any time in a window. Times are milliseconds since the epoch. */
export interface ActivityWindow {
  /** Start of the window. */
  readonly from: number
  /** Its end, which is the current time. */
  readonly to: number
  /** The messages, except those whose first attempt is not due yet. */
  readonly cohorts: readonly Cohort[]
}

/** A group that has unfinished messages. */
export interface GroupBacklog {
  /** Its name, or `default`. */
  readonly group: string
  /** Number of its messages that are due and not leased. */
  readonly due: number
  /** Whether a processor holds a lease in it, or is known to wait for its messages. */
  readonly hasProcessor: boolean
  /** Present if the group has more than 10 000 messages, and `due` is an estimate. */
  readonly isEstimate?: true
}

/** The queries of operators. Apart from `work`, they need read permission only, and load no payloads. */
export interface OperationsStore {
  /** The database system, such as `mysql`. Only for `postgresql` do remedies name the tools of PostgreSQL. @defaultValue 'postgresql' */
  readonly system?: string
  /** Runs succeeded messages again. */
  readonly reruns: RerunStore
  /** Parents and their child jobs. */
  readonly families: FamilyStore
  /** The ids of actions. */
  readonly claims: ActionClaims
  /** The lists and counts of messages by state or group, the actions on them, and their history. */
  readonly work: WorkStore
  /**
   * Resolves once no failover can undo what the store shows now. It is called before each change of an operator, who would
   * otherwise find work done that a synchronous standby lacks. @defaultValue a change begins at once
   */
  awaitStandby?(): Promise<void>
  /** The name of the database schema, if the storage has one. */
  schemaName?(): string
  /** Messages of which one of the fields equals the text, newest first. */
  find(
    axis: Axis,
    search: {
      readonly text: string
      readonly by: readonly SearchField[]
      /**
       * Also finds the messages of any tenant that are stored with one of these keys. If the text matches a field, a store may
       * look only in the tenants of those matches, and then has `narrowsSearch`. It may also ignore the keys. @defaultValue none
       */
      readonly idempotencyKeys?: readonly string[] | undefined
      /** In the inbox, also finds the jobs that `JobSelection.keyName` selects, of any tenant. @defaultValue none */
      readonly keyName?: string | undefined
      /** Whether the keys have to be looked up in all tenants, even if the text matches a field. @defaultValue false */
      readonly allTenants?: boolean | undefined
    },
    range: ListRange,
  ): Promise<readonly Listed<MessageSummary>[]>
  /** Whether `find` without `allTenants` leaves out a tenant that has idempotency keys. @defaultValue it never does */
  narrowsSearch?(search: { readonly text: string; readonly by: readonly SearchField[] }): Promise<boolean>
  /** For a waiting message: the earliest dead letter of its ordering key, or else its earliest unfinished predecessor. */
  waitsFor(axis: Axis, id: string): Promise<MessageSummary | undefined>
  /** Ordering keys that have a dead letter, in the order in which those messages were stored. */
  blockedKeys(axis: Axis, range: ListRange): Promise<readonly Listed<BlockedKey>[]>
  /** The groups that have unfinished messages. */
  backlogs(axis: Axis): Promise<readonly GroupBacklog[]>
  /** As in `backlogs`, for one group. A store may look for leases only at the front of the group. */
  hasProcessor(axis: Axis, group: string): Promise<boolean>
  /** The last `windowMs`, or less if that has too many messages, divided into equal intervals. */
  activity(axis: Axis, windowMs: number, intervals: number): Promise<ActivityWindow>
  /** Milliseconds since the oldest succeeded message that still has its payload has ended; 0 if there is none. */
  oldestPayloadAgeMs(axis: Axis): Promise<number>
  /** The running buses, at most 1000. */
  instances(): Promise<readonly LiveInstance[]>
  /**
   * Pending timers, earliest first; with a business key, only its timers. With `messagesOf`, only the timers of those
   * contracts, together with their payloads, for `checkWorkflows`.
   */
  timers(
    key: string | undefined,
    range: ListRange,
    withVersions?: boolean,
    messagesOf?: readonly string[],
  ): Promise<readonly Listed<PendingTimer>[]>
  /** Redrives and purges, newest first, if the storage has the redrive audit. */
  redrives?(range: ListRange): Promise<readonly Listed<RedriveSummary>[]>
  /** The replays of the outbox. They need write permission. */
  readonly replays: ReplayStore
  /** The user of this connection, if the storage has users. */
  user?(): Promise<string>
  /** Checks the schema, the server settings, and the permissions of this connection and of the application's users. */
  diagnose?(applicationUsers: readonly string[]): Promise<readonly Finding[]>
  /** The users that can send from SQL, other than the owner and superusers; at most 1000. */
  enqueueCallers?(): Promise<readonly string[]>
}
