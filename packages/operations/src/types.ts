import type { StatusCounts } from '@litebus/core'
import type {
  ActionRecord,
  Axis,
  ControlChange,
  LiveInstance,
  MessageSummary,
  PastFailure,
  RedriveRecord,
  SearchField,
  Timing,
} from '@litebus/core/adapter'
import type { WaitReason, MessageAction } from '@litebus/processing/internal'

/** Selects one page of a list. */
export interface PageRequest {
  /** Maximum number of items, from 1 to 1000. @defaultValue 100 */
  readonly limit?: number | undefined
  /** `next` of the previous page. @defaultValue the first page */
  readonly after?: string | undefined
}

/** One page of a list. */
export interface Page<T> {
  /** Its items. */
  readonly items: readonly T[]
  /** Cursor of the next page; absent if the list is complete. */
  readonly next?: string
  /** Set if the queue is so long that only a part of it was examined. `next` continues with another part, so the list is then not sorted. */
  readonly stoppedEarly?: boolean
  /** The partitions that it leaves out; absent if there are none. */
  readonly unavailablePartitions?: readonly string[]
  /** Present if it selects by payload. */
  readonly coverage?: PayloadCoverage
}

/** How far one page of a payload search has come. */
export interface PayloadCoverage {
  /** The number of messages that it has read. */
  readonly examined: number
  /** Those whose payload was deleted. */
  readonly expired: number
  /** Those whose payload is not JSON, is nested too deeply, or could not be decrypted. */
  readonly unreadable: number
  /** When the last row that it read was stored. */
  readonly reached?: Date
}

/** The activity of a store in one interval. */
export interface ActivityPoint {
  /** End of the interval. */
  readonly at: Date
  /** Messages that succeeded in the interval. */
  readonly succeeded: number
  /** Messages that were dead-lettered in the interval. */
  readonly deadLettered: number
  /** Messages that were cancelled in the interval; absent if there are none. */
  readonly cancelled?: number
  /** Unfinished messages at its end. */
  readonly backlog: number
  /** Age of the oldest of them at that time, in milliseconds; 0 without a backlog. */
  readonly oldestAgeMs: number
}

/** The current state of a service. */
export interface Overview {
  /** Counts of the inbox. */
  readonly inbox: StatusCounts
  /** Counts of the outbox. */
  readonly outbox: StatusCounts
  /** The workflows whose step waits for its next attempt; absent if there are none. `inbox` counts them as waiting. */
  readonly retryingSteps?: number
  /** The pauses that are in effect. */
  readonly pauses: readonly ControlChange[]
  /** Number of running buses. */
  readonly instances: number
  /** For a partitioned storage, the counts of each partition that has answered, home first. */
  readonly partitions?: readonly (Pick<Overview, Axis> & {
    readonly name: string
    readonly isHome: boolean
  })[]
  /** The partitions that it leaves out; absent if there are none. */
  readonly unavailablePartitions?: readonly string[]
}

/** A search for messages. */
export interface FindRequest extends PageRequest {
  /** The fields of which one must equal the text. @defaultValue all except `causationId`, and also idempotency keys and the keys of fired timers */
  readonly by?: readonly SearchField[] | undefined
  /**
   * Looks for the idempotency key in all tenants, even if the text matches another field. On PostgreSQL, that costs a lookup for
   * each tenant. @defaultValue false
   */
  readonly allTenants?: boolean | undefined
}

/** A page of the messages that a search has found. */
export interface FoundMessages extends Page<MessageSummary> {
  /** Set if the idempotency keys of some tenants were not searched, because the text matches another field. See `allTenants`. */
  readonly isNarrowed?: true
}

/** A message, and what is known about its history. */
export interface MessageDetails {
  /** The message, with its failures. */
  readonly message: MessageSummary
  /** Why it is unfinished; absent if it has succeeded. */
  readonly reason?: WaitReason
  /** The actions that apply to it. The plan of one may still ask for a choice, and the database role may be refused. */
  readonly allowedActions: readonly MessageAction[]
  /** Present if it has succeeded under a release that records it. */
  readonly timing?: Timing
  /**
   * Set if the `stepId` of each step assumes that the handler has no `name` option, because no running instance reports that name.
   * If the handler has a `name` other than that of its contract, those ids are wrong.
   */
  readonly assumesHandlerName?: true
  /** The message that caused it, if this service has stored it. */
  readonly causedBy?: MessageSummary
  /** The first page of the messages that its handler sent. */
  readonly caused: Page<MessageSummary>
  /** Its last 100 audit entries, oldest first. */
  readonly redrives: readonly RedriveRecord[]
  /** For a published event: that its stream had no subscriber, if the broker has reported this. */
  readonly warning?: string
  /** The last 100 actions of operators on it, newest first. */
  readonly actions?: readonly ActionRecord[]
  /** The last 100 times that it was a dead letter before a redrive, newest first. */
  readonly pastFailures?: readonly PastFailure[]
  /** Present if it has moved, the application has cancelled it, or its payload has a progress, output or result. */
  readonly job?: { readonly isCancelled: boolean; readonly movedTo?: string | undefined }
  /** Present if an event of `cancelOn` has cancelled it: the id of that event, and the event while it is stored. */
  readonly cancelledBy?: { readonly id: string; readonly event?: MessageSummary | undefined }
  /** For the copy of a rerun with `sends`: those contracts, and how many of the others it has withheld. */
  readonly rerun?: {
    readonly sends: readonly string[]
    readonly withheld: readonly { readonly name: string; readonly count: number }[]
  }
  /** The steps of a workflow, in the order of their start. */
  readonly steps?: readonly StepSummary[]
  /** Present if it has the rules of a workflow. */
  readonly isWorkflow?: boolean
  /** Present if it is an unfinished workflow whose cancellation is stored. */
  readonly isCleaningUp?: boolean
  /** For a dead letter: a failed step that only a rerun from it repeats, or its `timedOutWait` if no step has succeeded since. */
  readonly rerunFrom?: string
  /** For a dead letter: its last wait, if that has timed out. A redrive keeps the timeout, and a rerun from the wait waits again. */
  readonly timedOutWait?: string
}

/** One step of a message. */
export interface StepSummary {
  /** The name that the handler gave it. */
  readonly name: string
  /** What it does. A signal, and a wait for one, count as `sleep`. */
  readonly kind: 'step' | 'sleep' | 'children'
  /** For the kind `step`: the `stepId` that its work gets. See also `MessageDetails.assumesHandlerName`. */
  readonly stepId?: string
  /** When it began. */
  readonly startedAt: Date
  /** Set if its start is not stored. `startedAt` is then the earliest time at which it can have begun. */
  readonly isStartUnknown?: true
  /** For a running step, the start of its current attempt. It is recorded within two seconds. */
  readonly runningSince?: Date
  /** Absent while it waits. */
  readonly endedAt?: Date
  /** Its state in words, with what it waits for. */
  readonly text: string
  /** The id of one unfinished child job. */
  readonly waitsFor?: string
  /** Its state. A step with a failed child is `failed`, and an aborted one `abandoned`. `unreceived` is a signal that no step has taken. */
  readonly state?: 'finished' | 'running' | 'waiting' | 'failed' | 'abandoned' | 'unreceived'
  /** The signals for which it still waits. */
  readonly signals?: readonly string[]
  /** Its last ten attempts, unless the first has succeeded. */
  readonly attempts?: readonly {
    readonly startedAt: Date
    readonly endedAt: Date
    readonly failureCode?: string | undefined
    /** The text of its error. Absent with `hideErrorTexts`. */
    readonly error?: string | undefined
  }[]
  /** The text of its last error, unless it has finished. Absent with `hideErrorTexts`. */
  readonly error?: string
  /** Up to ten of its retained child jobs, those without a result first. */
  readonly children?: readonly MessageSummary[]
  /** The number of all its child jobs. */
  readonly childCount?: number
  /** Whether it has stored a value. */
  readonly hasValue?: boolean
}

/** Some consecutive values of the output of one step. */
export interface StepOutput {
  /** The name of the step, or the empty text in a plain job. */
  readonly step: string
  /** The values, as a JSON array. */
  readonly values: string
  /** Set if values among them could not be stored. */
  readonly hasGap?: true
  /** In `MessagePayload`: set if older values of this step are left out. */
  readonly isCut?: true
}

/** The parts of a message that may contain personal data. */
export interface MessagePayload {
  /** The stored bytes, decrypted. */
  readonly body: Uint8Array
  /** The bytes that were sent, if an operator has corrected them. */
  readonly originalBody?: Uint8Array
  /** The latest progress of an unfinished job, as JSON. */
  readonly progress?: string
  /** The result of a job, as JSON. */
  readonly result?: string
  /**
   * The newest 256 KiB of a job's output, with an entry for each step that has any. `hasMore` says that older values are left
   * out. `Operations.output` reads those too.
   */
  readonly output?: { readonly steps: readonly StepOutput[]; readonly hasMore: boolean }
  /** The parts that are still encrypted, or in the case of `output` left out. `decryptionError` says why. */
  readonly encryptedParts?: readonly ('body' | 'originalBody' | 'progress' | 'result' | 'output')[]
  /** Why a part is still encrypted. */
  readonly decryptionError?: string
  /** The application's headers. */
  readonly headers: Readonly<Record<string, string>>
}

/** A handler group of a service. */
export interface GroupStatus {
  /** Its name, or `default`. */
  readonly group: string
  /** Number of instances that run it. */
  readonly instances: number
  /** Number of these that have paused it. */
  readonly pausedInstances: number
  /** The pause that applies to it: its own, or else that of the service. */
  readonly pause?: ControlChange
}

/** The running buses of a service, and its handler groups. */
export interface Workers {
  /** At most 1000 instances. A killed one is listed for up to 45 seconds. */
  readonly instances: readonly LiveInstance[]
  /** The groups that have an instance, a subscription, a pause or a backlog. */
  readonly groups: readonly GroupStatus[]
}

/** One action of an operator. */
export interface AuditEntry {
  /** What was done. */
  readonly action: 'redrive' | 'purge' | 'pause' | 'resume'
  /** When it began. */
  readonly at: Date
  /** Who did it. */
  readonly actor: string
  /** Why it was done. */
  readonly reason: string
  /** The handler group of a pause or resume; absent for the whole service. */
  readonly group?: string
  /** Present for a job that an operator has sent. Its `action` is `redrive`, and `redriveId` is the id of the job. */
  readonly sentContract?: string
  /** The filter of a redrive or purge, in words. */
  readonly subject?: string
  /** Id of a redrive or purge. */
  readonly redriveId?: string
  /** Number of dead letters that a redrive or purge has removed from their place. */
  readonly count?: number
  /** How many of those were parents or child jobs of the selected ones; absent if none. */
  readonly relatives?: number
}

/** A request to pause or resume handlers. */
export interface PauseRequest {
  /** The handler group, or `default` for the handlers without one. @defaultValue the whole service */
  readonly group?: string
  /** Instead of a group: a contract, in all groups. It is listed as the group `contract:NAME`. */
  readonly contract?: string
  /** For the pause of a contract: whether its messages still leave the outbox. @defaultValue 'pause', with a warning */
  readonly publishing?: 'continue' | 'pause' | undefined
  /** Who requests it, for the audit. */
  readonly actor: string
  /** Why, for the audit. */
  readonly reason: string
}
