import type { Axis, MessageState } from '../../api/messages/message-state.ts'
import type { StoredMessage } from '../../api/messages/new-message.ts'
import type { Listed, ListRange, PartialList } from './list-range.ts'
import type { MessageOutcome, MessageSummary } from './message-summary.ts'

/** Selects messages. All given fields must match. A store may ignore the times, `step` and `encryptionKey`: its caller checks them. */
export interface WorkFilter {
  /** Their state, or several. @defaultValue with `ids` or `outcome`, any; otherwise all except `succeeded` and `parked` */
  readonly state?: MessageState | readonly MessageState[] | undefined
  /** Of the rows in the state `parked`, only those that have failed, or only those that an operator has cancelled. @defaultValue both */
  readonly parked?: 'failed' | 'cancelled' | undefined
  /** The code of the last failure of a dead letter. */
  readonly failureCode?: string | undefined
  /** How they have ended. */
  readonly outcome?: MessageOutcome | undefined
  /** Their ids, at most 1000. */
  readonly ids?: readonly string[] | undefined
  /** Their handler group, or `default`. */
  readonly group?: string | undefined
  /** The name of their contract. */
  readonly contract?: string | undefined
  /** Their tenant; the empty string selects those without one. */
  readonly tenant?: string | undefined
  /** Their ordering key. */
  readonly orderingKey?: string | undefined
  /** Their correlation id. */
  readonly correlationId?: string | undefined
  /** The id of the message that has caused them. */
  readonly causationId?: string | undefined
  /** The id that their sender gave them. It selects the copies of all handler groups. */
  readonly sourceId?: string | undefined
  /** Any of these idempotency keys, as they are stored. */
  readonly idempotencyKeys?: readonly string[] | undefined
  /** Stored at or after this time. A dead letter goes by the time when it became one. */
  readonly from?: Date | undefined
  /** Stored before this time. A dead letter goes by the time when it became one. */
  readonly before?: Date | undefined
  /** Succeeded at or after this time. */
  readonly handledFrom?: Date | undefined
  /** Succeeded before this time. */
  readonly handledBefore?: Date | undefined
  /** The name of their current step. */
  readonly step?: string | undefined
  /** An encryption key that they need. */
  readonly encryptionKey?: string | undefined
}

/** Where the time of a succeeded message went. */
export interface Timing {
  /** Milliseconds from when its last attempt was due until it succeeded, less `runMs`. */
  readonly waitMs: number
  /** Milliseconds that its handler or publish took in that attempt; for a batch, the whole batch. */
  readonly runMs: number
  /** Its attempts since the last redrive. */
  readonly attempts: number
}

/** A message with the facts that decide whether it can run. */
export interface WorkItem {
  /** The message. */
  readonly message: MessageSummary
  /** The earliest dead letter that blocks its ordering key. */
  readonly letter?: MessageSummary | undefined
  /** A child job for which it waits, and that an operator has set aside. */
  readonly setAsideChild?: MessageSummary | undefined
  /** Present if it is the job of a workflow. */
  readonly workflow?: {
    /** Whether it is unfinished, and its cancellation is stored. */
    readonly isCleaningUp: boolean
  }
  /** The first waiting or leased message of its ordering key, if that is another one. */
  readonly predecessor?: MessageSummary | undefined
  /** Present if it has succeeded under a release that records it. */
  readonly timing?: Timing
  /** The owner of its lease. */
  readonly owner?: string | undefined
  /** Milliseconds since it took its place in the line, or its lease expired. Negative until then. */
  readonly readyMs?: number | undefined
  /** Whether it is a dead letter that an operator has skipped or cancelled, or whose key continues for a saga. */
  readonly isSetAside?: boolean | undefined
  /** The encryption key of its payload. */
  readonly keyId?: string | undefined
  /** For the report of a job or a failure, the encryption key of its result or error text. */
  readonly outcomeKeyId?: string | undefined
  /** The `encryptionKey` of the filter, if the store has applied it. Only the steps of the message may need that key. */
  readonly selectedKeyId?: string | undefined
}

/** A row at which a scan of payloads has stopped. */
export interface ScannedPayload {
  /** When it was stored. */
  readonly at: Date
  /** The selected messages since the previous stop, including this row. */
  readonly selected: number
  /** Those of them without a payload. */
  readonly expired: number
  /** Present if it is selected, unless its body is JSON without the text. */
  readonly message?: Pick<StoredMessage, 'id' | 'contractName' | 'contractVersion' | 'body'>
  /** In a view of several partitions, the one that has it. */
  readonly partition?: string
}

/** The number of messages that have one state, group, contract or tenant. */
export interface WorkCount {
  /** The value that they share. */
  readonly name: string
  /** Their number. */
  readonly count: number
}

/** A count that has stopped after a limited number of rows. */
export interface BoundedCount {
  /** The matches among the rows that were examined. */
  readonly count: number
  /** Whether no other row can match. */
  readonly isExact: boolean
}

/** The waiting and leased messages of a group. */
export interface GroupLoad {
  /** Its name, or `default`. */
  readonly group: string
  /** Messages that wait for their first attempt. */
  readonly awaiting: number
  /** Messages under a lease. */
  readonly leased: number
  /** Messages that wait for another attempt. */
  readonly retryScheduled: number
  /** Age of the oldest one that is due or has been attempted, in milliseconds; 0 if there is none. */
  readonly oldestAgeMs: number
  /** Its five largest tenants. */
  readonly tenants: readonly WorkCount[]
  /** Present if the group has more than 10 000 messages, and its counts are estimates. */
  readonly isEstimate?: true
}

/** Stored content that needs one encryption key. */
export interface KeyUse {
  /** Absent for clear text. */
  readonly keyId?: string | undefined
  /** `retained`: the payloads of succeeded messages, results, progress and error texts. */
  readonly place: 'unfinished' | 'deadLetters' | 'timers' | 'sagas' | 'retained'
  /** The number of payloads and texts. */
  readonly count: number
}

/** Stored content of one contract version. */
export interface VersionUse {
  /** Its contract. */
  readonly contractName: string
  /** Its version. */
  readonly contractVersion: number
  /** `unfinished` and `deadLetters` are in the inbox. `outbox` includes the published messages that can be replayed. */
  readonly place: 'unfinished' | 'deadLetters' | 'timers' | 'results' | 'outbox'
  /** For `unfinished` and `deadLetters`, the handler group. */
  readonly group?: string | undefined
  /** The number of payloads or results. */
  readonly count: number
}

/** Selects messages that no index separates from the backlog. */
export interface AttemptedFilter {
  /** Their states. */
  readonly state: readonly ('leased' | 'retryScheduled')[]
  /** Their handler group. */
  readonly group?: string | undefined
}

/** How many messages of a contract are in one state at one step. */
export interface StepLoad {
  /** Their contract. */
  readonly contract: string
  /** The name of their current step. */
  readonly step: string
  /** Their state. `parked` leaves out the messages that an operator has cancelled. */
  readonly state: Exclude<MessageState, 'succeeded'>
  /** Whether the step waits for its next attempt. */
  readonly isRetrying: boolean
  /** Their number. */
  readonly count: number
  /** Set if that is an estimate. */
  readonly isEstimate?: boolean
}

/** Lists and counts the stored messages for operators. */
export interface WorkLists {
  /** Messages in the order in which they were stored; succeeded ones newest first. */
  browse(axis: Axis, filter: WorkFilter, range: ListRange): Promise<readonly Listed<WorkItem>[]>
  /** Reads a bounded number of rows in the order of `browse`. The result is empty only at the end. */
  scanPayloads(
    axis: Axis,
    filter: WorkFilter,
    text: string,
    range: ListRange,
  ): Promise<readonly Listed<ScannedPayload>[]>
  /** The 100 largest counts. */
  count(
    axis: Axis,
    filter: WorkFilter,
    by: 'state' | 'group' | 'contract' | 'tenant',
  ): Promise<readonly WorkCount[]>
  /** Like `count`, by the name of the current step. It leaves out the messages that have none. */
  countBySteps(filter: WorkFilter): Promise<readonly WorkCount[]>
  /**
   * Counts the matches among about `maxRows` rows of each place in which they can be. Unlike `browse`, it applies the whole
   * filter. `activity` selects the workflows whose step waits for its next attempt.
   */
  countAmong(
    axis: Axis,
    filter: Omit<WorkFilter, 'encryptionKey'> & { readonly activity?: 'retry' | undefined },
    maxRows: number,
  ): Promise<BoundedCount>
  /** The first bytes of the stored bodies of up to 1000 messages. */
  bodyStarts(
    axis: Axis,
    ids: readonly string[],
    maxBytes: number,
  ): Promise<readonly Pick<StoredMessage, 'id' | 'body'>[]>
  /** The body of a message before its first correction. It is deleted with the payload. */
  originalBody(axis: Axis, id: string): Promise<Uint8Array | undefined>
  /** The number of delayed messages whose current step waits for its next attempt. It may be an estimate, as in `loads`. */
  countRetryingSteps(): Promise<number>
  /** The groups that have waiting or leased messages. */
  loads(axis: Axis): Promise<readonly GroupLoad[]>
  /** The first unfinished message of each key that has several, or has a blocking dead letter, with their number. */
  heldKeys(axis: Axis, range: ListRange): Promise<PartialList<WorkItem & { readonly count: number }>>
  /** The running or retrying messages, by default of all groups. In a short queue, they are in the order of `browse`. */
  attempted(
    axis: Axis,
    filter: AttemptedFilter,
    range: ListRange,
  ): Promise<PartialList<{ readonly id: string }>>
  /** Counts the unfinished messages and dead letters of the inbox that have a current step. It may estimate, as `loads` does. */
  stepLoads(): Promise<readonly StepLoad[]>
  /**
   * Summarizes the messages that are due, have no lease, and are first in their ordering key. Messages are alike if they have
   * the same group, contract and version, and either all or none have a `letter`. Of those that are alike, the result has the
   * one that has been ready longest, and their number. A message with a `setAsideChild` counts as due. A store may examine
   * only the front of each group.
   */
  front(axis: Axis): Promise<readonly (WorkItem & { readonly count: number })[]>
  /**
   * For each contract, one due message whose `predecessor` is a workflow without `onWait` that waits for a sleep, a signal or children.
   * A store may examine only some of the waiting workflows.
   */
  behindWorkflows(): Promise<readonly WorkItem[]>
  /** The message ids of up to 100 fired timers of a business key, latest first. */
  firedTimers(key: string): Promise<readonly string[]>
  /** Reads all stored content. A key and place can occur several times. */
  keyUses(): AsyncIterable<KeyUse> | Iterable<KeyUse>
  /** The stored contract versions, as partial counts. With `maxRows`, a store may stop after that many rows of each place. */
  versionUses(maxRows?: number): AsyncIterable<VersionUse> | Iterable<VersionUse>
}
