import type { Axis, MessageState } from '../../api/messages/message-state.ts'
import type { StoredMessage } from '../../api/messages/new-message.ts'
import type { ErasureCounts, ErasureSelection, ErasureTrail, TracedErasure } from './erasure.ts'
import type { FailureRecord } from '../queue/lease.ts'
import type { Listed, ListPosition, ListRange, PartialList } from './list-range.ts'
import type { MessageOutcome, MessageSummary } from './message-summary.ts'
import type { SagaKey, SagaRecord } from '../features/saga-store.ts'
import type { TimerKey } from '../features/timer-store.ts'
import type { NewSignal, SignalOutcome } from '../features/workflow-store.ts'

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

/** The sums over the timed messages of a group. */
export interface TimingSum extends Timing, WorkCount {
  /** The longest run. */
  readonly maxRunMs: number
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

/** What happened in one interval. */
export interface HistoryPoint {
  /** Start of the interval. */
  readonly at: Date
  /** Messages that succeeded. */
  readonly succeeded: number
  /** Messages that became dead letters, even if they were redriven or purged later. */
  readonly deadLettered: number
  /** Messages that were cancelled, and that the store still has; absent if there are none. */
  readonly cancelled?: number
  /** The largest sampled number of unfinished messages, except delayed ones. */
  readonly backlog: number
  /** The greatest sampled age of one of them, in milliseconds. */
  readonly oldestAgeMs: number
}

/** A dead letter that has been redriven or purged. */
export interface PastFailure {
  /** Id of its message. */
  readonly id: string
  /** Name of its contract. */
  readonly contractName: string
  /** Its handler group, or `default`. */
  readonly group: string
  /** In a view of several partitions, the one that has it. */
  readonly partition?: string
  /** When it became a dead letter. */
  readonly at: Date
  /** Its failed attempts. Their texts are deleted with the payload. */
  readonly failures: readonly FailureRecord[]
}

/** What an action does to a message, timer, saga instance, schedule or group. `cleaningUp`: a workflow is cancelled, and runs again to clean up. `limited`: a group gets other limits. */
export type Effect =
  | 'madeDue'
  | 'cancelled'
  | 'cleaningUp'
  | 'skipped'
  | 'deleted'
  | 'corrected'
  | 'redriven'
  | 'rerun'
  | 'signalled'
  | 'sent'
  | 'moved'
  | 'ended'
  | 'requested'
  | 'replayed'
  | 'limited'

/** How many of the selected messages an action gives each effect, and how many of their parents and child jobs. */
export type Effects = {
  readonly [Name in Effect]?: { readonly selected: number; readonly relatives: number }
}

/** A change to the messages of a filter. `runNow` also ends the backoff of their steps. `retry` requeues dead letters. */
export type MessageChange = {
  readonly axis: Axis
  readonly filter: WorkFilter
  /** Leaves out the messages that were stored, or have ended, after this millisecond. */
  readonly storedBy?: Date
  /** Leaves out the messages in other states. */
  readonly states?: readonly MessageState[] | undefined
  /** The descendants that end with each message. They are audited with it. */
  readonly descendants?: ReadonlyMap<string, readonly string[]>
  /** Makes `cancel` set aside also the jobs and descendants that would clean up, instead of storing their cancellation. */
  readonly skipsCleanup?: boolean | undefined
} & (
  | { readonly action: 'runNow' | 'cancel' | 'skip' | 'purge' | 'retry' }
  | { readonly action: 'correct'; readonly body: Uint8Array }
)

/** A change to a pending timer, a running saga, a schedule or a subscription. */
export type ServiceChange =
  | { readonly action: 'moveTimer'; readonly timer: TimerKey; readonly to: Date }
  | { readonly action: 'cancelTimer'; readonly timer: TimerKey }
  | { readonly action: 'endSaga'; readonly instance: SagaKey; readonly freeKey?: boolean | undefined }
  | { readonly action: 'runSchedule'; readonly name: string; readonly expression: string }
  | { readonly action: 'unsubscribe'; readonly contract: string; readonly group: string }

/** Who makes a change, and why. */
export interface ActionNote {
  /** Who makes it. */
  readonly actor: string
  /** Why. */
  readonly reason: string
  /** What was selected, in words. */
  readonly subject: string
  /** A UUID that the batches of one action share. */
  readonly actionId?: string | undefined
}

/** An audited change. */
export interface ActionRecord extends ActionNote {
  /** What was done. */
  readonly action: Exclude<(MessageChange | ServiceChange)['action'], 'retry'> | 'erase'
  /** Present for a rerun, whose `action` is `runNow`. */
  readonly rerunId?: string
  /** The contract of a signal that an operator has sent. Its `action` is `runNow`. */
  readonly signal?: string
  /** When it was done. */
  readonly at: Date
  /** The store of the messages. */
  readonly axis: Axis
  /** In a view of several partitions, the one that has it. */
  readonly partition?: string
  /** The messages that it changed. */
  readonly messageIds: readonly string[]
  /** What it has done to those messages. If it is absent, `action` has had its usual effect on all of them. */
  readonly effects?: Effects
  /** For a whole action, the number of its messages, of which `messageIds` has at most 1000. */
  readonly count?: number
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

/** Lets operators browse and change unfinished work, and keeps its history. */
export interface WorkStore {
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
  /** Like `count`, by the name of the current step. It leaves out the messages that have none. @defaultValue the caller counts the items of `browse` */
  countBySteps?(filter: WorkFilter): Promise<readonly WorkCount[]>
  /**
   * Counts the matches among about `maxRows` rows of each place in which they can be. Unlike `browse`, it applies the whole
   * filter. `activity` selects the workflows whose step waits for its next attempt. @defaultValue the caller counts some items of `browse`
   */
  countAmong?(
    axis: Axis,
    filter: Omit<WorkFilter, 'encryptionKey'> & { readonly activity?: 'retry' | undefined },
    maxRows: number,
  ): Promise<BoundedCount>
  /** The first bytes of the stored bodies of up to 1000 messages. @defaultValue the caller reads each whole message */
  bodyStarts?(
    axis: Axis,
    ids: readonly string[],
    maxBytes: number,
  ): Promise<readonly Pick<StoredMessage, 'id' | 'body'>[]>
  /** The number of delayed messages whose current step waits for its next attempt. It may be an estimate, as in `loads`. */
  countRetryingSteps(): Promise<number>
  /** Atomically stores and audits the signal of an operator. */
  signal(signal: NewSignal, note: ActionNote): Promise<SignalOutcome | 'full'>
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
  /** The number of messages, timers, schedules or subscriptions to which a change applies. */
  preview(change: MessageChange | ServiceChange): Promise<number>
  /**
   * Atomically changes and audits a range of the messages to which a change applies. Without `next`, none are left.
   * `cancel` and `purge` take the newest first, and the others the oldest.
   *
   * With `total`, the batches of one `actionId` take turns, and together change no more than that many selected messages.
   */
  changeMessages(
    change: MessageChange,
    note: ActionNote,
    range: ListRange & { readonly total?: number | undefined },
  ): Promise<{
    readonly ids: readonly string[]
    readonly next?: ListPosition | undefined
    /** Those of `ids` whose cancellation is stored. They run again to clean up. */
    readonly cleaningUp?: readonly string[]
  }>
  /** Atomically makes and audits a change. Returns false if its object does not exist. */
  changeService(change: ServiceChange, note: ActionNote): Promise<boolean>
  /** Counts the selected rows that have content. */
  countErasable(selection: TracedErasure): Promise<ErasureCounts>
  /**
   * Follows a selection within its tenant, starting also from what its earlier erasures have recorded. Undefined beyond
   * `maxIds`.
   *
   * With `from`, which only a partition gets, it starts from those ids instead: the trail of another partition has led to them.
   */
  trailOf(
    selection: ErasureSelection,
    maxIds: number,
    from?: readonly string[],
  ): Promise<ErasureTrail | undefined>
  /** The instances with a state that have one of these messages among their recorded steps. */
  sagasChangedBy(
    ids: ReadonlySet<string>,
  ): AsyncIterable<Omit<SagaRecord, 'body'>> | Iterable<Omit<SagaRecord, 'body'>>
  /** The columns with content of which the server keeps samples that an erasure cannot remove. @defaultValue none */
  sampledColumns?(): Promise<readonly string[]>
  /** Audits an erasure, then removes content in audited batches. Messages keep their identities, with an empty digest. */
  erase(erasure: TracedErasure, note: ActionNote): Promise<ErasureCounts>
  /** The audited changes, newest first; with an id, those of that message. */
  actions(messageId: string | undefined, range: ListRange): Promise<readonly Listed<ActionRecord>[]>
  /** Like `actions`, with one record for all batches of an `actionId`. */
  wholeActions(range: ListRange): Promise<readonly Listed<ActionRecord>[]>
  /** What the audited batches of an action have done together; undefined if it has none. */
  effectsOf(actionId: string): Promise<Effects | undefined>
  /** The messages that the audited batches of an action have changed. */
  changedBy(actionId: string): Promise<readonly string[]>
  /** Reads all stored content. A key and place can occur several times. */
  keyUses(): AsyncIterable<KeyUse> | Iterable<KeyUse>
  /** The stored contract versions, as partial counts. With `maxRows`, a store may stop after that many rows of each place. */
  versionUses(maxRows?: number): AsyncIterable<VersionUse> | Iterable<VersionUse>
  /** The body of a message before its first correction. It is deleted with the payload. */
  originalBody(axis: Axis, id: string): Promise<Uint8Array | undefined>
  /** Stores counts and a sample of the backlog, and deletes expired history. Returns whether more is left to do. */
  record(axis: Axis): Promise<boolean>
  /** The non-empty intervals since a time. They start at multiples of `stepMs`, which is a whole number of minutes. */
  history(
    axis: Axis,
    window: { readonly from: Date; readonly stepMs: number; readonly group?: string | undefined },
  ): Promise<readonly HistoryPoint[]>
  /** Successes per minute by group, over the last five minutes that have been counted. */
  throughput(axis: Axis): Promise<readonly WorkCount[]>
  /** The timings of each group in the last `windowMs`, by default an hour. */
  timings(axis: Axis, windowMs?: number): Promise<readonly TimingSum[]>
  /** Former dead letters, the last removed first, without cancelled messages; with an id, all of that message. */
  pastFailures(axis: Axis, id: string | undefined, range: ListRange): Promise<readonly Listed<PastFailure>[]>
}
