import type {
  ActionRecord,
  Axis,
  BlockedKey,
  Finding,
  HistoryPoint,
  PastFailure,
  PendingTimer,
  WorkCount,
  StepLoad,
} from '@litebus/core/adapter'
import type { Stall } from '@litebus/processing/internal'
import type { Actions } from './actions/types.ts'
import type { AlarmEntry } from './alarms.ts'
import type { KeyInUse } from './encryption/keys-in-use.ts'
import type { ErasureOperations } from './erasure-types.ts'
import type { LimitEntry, LimitOperations } from './limits.ts'
import type { ReplayEntry, ReplayOperations } from './replay/types.ts'
import type { SagaOperations } from './sagas.ts'
import type {
  AuditCriteria,
  Criteria,
  FailureCriteria,
  KeyCriteria,
  TimerCriteria,
} from './selection/criteria.ts'
import type { ListQueries } from './selection/list-queries.ts'
import type { SendQueries } from './sends/types.ts'
import type {
  ExplainedMessage,
  GroupOverview,
  HeldKey,
  HistoryRequest,
  MessageSelection,
  ScheduleOverview,
  MessagesRequest,
  WithContract,
} from './service-types.ts'
import type {
  ActivityPoint,
  AuditEntry,
  FindRequest,
  FoundMessages,
  MessageDetails,
  MessagePayload,
  Overview,
  Page,
  PageRequest,
  PauseRequest,
  StepOutput,
  Workers,
} from './types.ts'
import { type Redrive, type RedrivePlan, type RedriveRequest } from '@litebus/redrive'

/** What operators can see and do. Invalid arguments are rejected with an `ArgumentError`. */
export interface Operations
  extends
    Actions,
    ErasureOperations,
    LimitOperations,
    ListQueries,
    ReplayOperations,
    SagaOperations,
    SendQueries {
  /** Counts messages and instances. */
  overview(): Promise<Overview>
  /**
   * The activity of the last `windowMs` (one minute to 24 hours, by default one hour) in 60 intervals, oldest first. It
   * is computed from the stored messages. If there are too many to read quickly, the window is shortened.
   */
  activity(axis: Axis, windowMs?: number): Promise<readonly ActivityPoint[]>
  /** Finds messages in any state, in inbox and outbox, newest first. */
  find(text: string, request?: FindRequest): Promise<FoundMessages>
  /** Explains one message; undefined if it does not exist. */
  message(axis: Axis, id: string): Promise<MessageDetails | undefined>
  /** Reads the body and headers of a message; undefined if it does not exist or retention has deleted them. */
  payload(axis: Axis, id: string): Promise<MessagePayload | undefined>
  /**
   * What the steps of a message have stored: a value, an error, a signal or the outcomes of children. This is payload.
   *
   * @throws InvalidOperationError with `hideErrorTexts`.
   */
  stepValues(id: string): Promise<readonly { readonly step: string; readonly text: string }[]>
  /**
   * Reads the output of one step of a job from its start, in pages of about 64 KiB. For a plain job, leave out `step`. This is payload.
   *
   * @throws InvalidOperationError with `hideErrorTexts`.
   */
  output(
    id: string,
    request?: { readonly step?: string | undefined; readonly after?: string | undefined },
  ): Promise<StepOutput & { readonly next?: string }>
  /** Lists the blocked ordering keys of inbox and outbox. */
  blockedKeys(page?: PageRequest & KeyCriteria): Promise<Page<BlockedKey>>
  /** Lists the running buses and the handler groups. */
  workers(): Promise<Workers>
  /** Lists pending timers, earliest first, optionally those of one business key. */
  timers(request?: PageRequest & TimerCriteria): Promise<Page<PendingTimer>>
  /** Lists what operators have done, newest first, with one entry for all batches of an action. Minor releases add kinds of entries. */
  auditTrail(
    page?: PageRequest & AuditCriteria,
  ): Promise<Page<AuditEntry | ReplayEntry | ActionRecord | LimitEntry | AlarmEntry>>
  /**
   * Stops all instances from starting handlers, within a few seconds and across restarts. Running handlers finish, and
   * messages are still received and published. An unknown group is rejected.
   */
  pause(request: PauseRequest): Promise<void>
  /** Ends the pause of a group, or that of the service. Each pause is ended separately. */
  resume(request: PauseRequest): Promise<void>
  /**
   * Ends the alarm of a stream or queue on all instances within 20 seconds, and releases held events. A later loss is
   * reported again. For a queue that another database may own, it lets this database read the queue. A name without an alarm is rejected with an `ArgumentError`.
   */
  acknowledge(request: Pick<AlarmEntry, 'name' | 'actor' | 'reason'>): Promise<void>
  /** Checks the installation. A healthy one has no findings. */
  doctor(): Promise<readonly Finding[]>
  /** The dead letters of the places `inbox` and `outbox`, and of the `places` option. */
  readonly deadLetters: DeadLetters
  /** Why the guard would refuse to change the dead letters of inbox and outbox, with the remedy; otherwise undefined. */
  redriveRefusal(): Promise<string | undefined>
  /** The work that is not expected to finish without help. `doctor` includes it. */
  stalls(): Promise<readonly Stall[]>
  /** Lists messages with their reasons, oldest first; succeeded ones newest first. */
  messages<TPayload = unknown>(
    request?: WithContract<MessagesRequest, TPayload>,
  ): Promise<Page<ExplainedMessage<TPayload>>>
  /** The 100 largest counts of the selected messages. Each `name` is a value for that field of a selection. By `step`, those without one are left out. */
  counts(
    by: 'state' | 'group' | 'contract' | 'tenant' | 'step',
    selection?: WithContract<MessageSelection>,
  ): Promise<readonly WorkCount[]>
  /** Counts the unfinished workflows and their dead letters by contract, current step and state. It estimates a long backlog, whereas `counts` reads it. */
  stepCounts(): Promise<readonly StepLoad[]>
  /** Lists the ordering keys in which messages wait for another, whatever its state. The criteria apply to that message. */
  heldKeys(page?: PageRequest & KeyCriteria & Pick<Criteria, 'why'>): Promise<Page<HeldKey>>
  /** Lists the groups of a store, by default the inbox. `withDeadLetters` also counts those exactly, which reads all of them. */
  groups(axis?: Axis, options?: { readonly withDeadLetters?: boolean }): Promise<readonly GroupOverview[]>
  /** Lists the encryption keys that stored content needs. It reads all rows, and needs no key itself. */
  encryptionKeys(): Promise<readonly KeyInUse[]>
  /** Lists the schedules by name. */
  scheduleStates(page?: PageRequest): Promise<Page<ScheduleOverview>>
  /** The stored counts in up to 60 equal intervals, oldest first. The last one includes the present. */
  history(request?: HistoryRequest): Promise<readonly HistoryPoint[]>
  /** Lists the dead letters of a store that were redriven or purged in the last 30 days, except cancelled messages. */
  pastFailures(axis: Axis, page?: PageRequest & FailureCriteria): Promise<Page<PastFailure>>
}

/** Narrows the dead letters of inbox and outbox further than their filter can. */
export interface Narrowing {
  /** The fields that they have to match. Its `axis` is ignored, since `places` names the stores. @defaultValue none */
  readonly selection?: MessageSelection
}

/** The dead letters of stores and broker queues in one tool. */
export interface DeadLetters extends Redrive {
  /** As in `Redrive`. */
  groups(filter?: Parameters<Redrive['groups']>[0] & Narrowing): ReturnType<Redrive['groups']>
  /** As in `Redrive`. */
  list(filter?: Parameters<Redrive['list']>[0] & Narrowing): ReturnType<Redrive['list']>
  /** As in `Redrive`. */
  plan(request?: RedriveRequest & Narrowing): Promise<RedrivePlan>
}
