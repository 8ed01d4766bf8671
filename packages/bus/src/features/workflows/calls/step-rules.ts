import type { Clock, HandlerContext, LogFields, MessageBusContext, MessageContract } from '@litebus/core'
import type {
  CurrentStep,
  DatabaseCondition,
  JobRecord,
  StepRecord,
  WorkflowTerms,
} from '@litebus/core/adapter'
import type { StepAttempts, StepHost } from '@litebus/core/internal'
import type { Cipher } from '@litebus/processing/internal'
import type { Call, StepOutcome } from '../engine/call.ts'
import type { KnownErrors } from '../../../errors/error-classes.ts'
import type { LocalJobs } from '../../local-jobs.ts'
import type { RunEnd } from '../engine/run-end.ts'
import type { WorkflowRun } from '../engine/run.ts'
import type { NewStep, StepLog } from '../log/step-log.ts'
import type { StepLimits } from '../scope/step-limits.ts'
import type { StepTelemetry } from '../scope/step-telemetry.ts'
import type { StepContext } from '../definition/types.ts'
import type { WorkflowCall } from '../definition/with-steps.ts'
import type { RunStore } from '../../../plan/storage.ts'

/** Runs the workflows of one bus. */
export interface Steps<TTransaction> {
  /**
   * Calls a handler's function once. Steps that earlier runs have stored for the message return their stored
   * outcomes. `context` may be a copy that a wrapper of the handler has made.
   */
  readonly runWorkflow: (context: HandlerContext, workflow: WorkflowCall<TTransaction>) => Promise<unknown>
}

/** The access to jobs that a workflow needs for its child jobs. */
export interface ChildJobs {
  /** @throws ArgumentError if the contract is not a job of this service. */
  expectJob(contract: MessageContract<unknown>): void
  read(ids: readonly string[]): Promise<ReadonlyMap<string, JobRecord | undefined>>
  /** Resolves with whether this process has ended these jobs within a moment. Undefined if it cannot run them. */
  awaitEnds(contractName: string, ids: readonly string[], signal: AbortSignal): Promise<boolean> | undefined
  readonly local: Pick<LocalJobs, 'tell' | 'listen'>
  statusOf(
    contract: MessageContract<unknown>,
    record: JobRecord | undefined,
  ): Promise<{ readonly state: string }>
}

/** The application's function for a step. */
export type Work<TTransaction, T = unknown> = (step: StepContext<TTransaction>) => T

/** The state and services that all calls of one run share. */
export interface RunParts<TTransaction> {
  /** Id of the message's inbox row. */
  readonly id: string
  readonly context: MessageBusContext<TTransaction>
  readonly run: WorkflowRun
  readonly log: StepLog<TTransaction>
  readonly clock: Clock
  readonly telemetry: StepTelemetry
  readonly jobs: ChildJobs
  readonly limits: StepLimits
  readonly cipher: Cipher
  readonly maxValueBytes: number
  readonly workflows: RunStore<TTransaction>['workflows']
  readonly host: StepHost
  /**
   * Awaits an operation of the store. If the operation fails, the run ends, and the message is postponed
   * without using an attempt.
   */
  readonly reach: <T>(call: T) => Promise<Awaited<T>>
  /**
   * Reads whether the job has been cancelled, and if so tells the run. The store is asked only if a
   * cancellation would not end the job's lease.
   */
  readonly checkCancellation: () => Promise<void> | undefined
  /**
   * Cancels the unfinished children of one step or, without `step`, of all steps. If `waits` is true, a running child
   * is told to stop, but counts as unfinished until its current attempt has ended, so that the parent can wait for
   * it. Otherwise the store does not wait for that attempt.
   */
  readonly cancelChildren: (step?: string, options?: { readonly waits: boolean }) => Promise<void>
  /** Whether the storage takes an error for one of these conditions of its database. */
  readonly hasCondition: (error: unknown, ...conditions: readonly DatabaseCondition[]) => boolean
  /**
   * Returns true if the job `id` must keep waiting although its timeout was due at `dueAt`. That happens after
   * an outage, while the backlog may still contain the awaited child, or the message whose handler sends the
   * awaited signal or cancels the job.
   */
  readonly holdsTimeout: (id: string, dueAt: number) => Promise<boolean>
  /** Whether `holdsTimeout` also applies to sleeps, because a message in the backlog could cancel the job. */
  readonly holdsSleeps: boolean
  /**
   * Records for operators why a `receive` of the job `id` is still waiting. `isOpen` is true while an uncommitted
   * transaction is sending a signal to the job, and false once there is no such transaction.
   */
  readonly recordSender: (id: string, isOpen: boolean) => void
  /** Records for operators at which step the job is running, waiting or has failed. */
  readonly setCurrent: (step: CurrentStep | undefined) => Promise<void>
  /**
   * Makes the store forget the given calls of `schedule` and `cancel`, so that repeating them takes effect. Normally
   * the store remembers each such call by its id, and ignores a repeat.
   */
  readonly forgetTimerCalls: (ids: readonly string[]) => Promise<void>
  /** Reads and decrypts the steps of another inbox row. */
  readonly stepsOf: (id: string) => Promise<readonly StepRecord[]>
  /**
   * Returns a `RunEnd` for a signal or child result whose contract `version` is newer than this instance knows. It
   * postpones the message until an instance with that version runs it.
   */
  readonly needsVersion: (contractName: string, version: number) => RunEnd
  /** Returns a `RunEnd` that holds the job because a stored step has become another kind of call. */
  readonly holdRedefined: (step: string, stored: string, found: string) => RunEnd
  /** Returns a `RunEnd` that holds the job until its workflow has `onWait`. */
  readonly holdUnchosenWait: () => RunEnd
  /** Returns a `RunEnd` that holds the job until its workflow lists this class in `errors`. */
  readonly holdUnlistedClass: (className: string) => RunEnd
  /** See `keyRuleOf`. */
  readonly keyRule: WorkflowTerms['onWait'] | 'unchosen'
  readonly warn: (text: string, fields?: LogFields) => void
  /** Like `warn`, but logs each text only once per contract. */
  readonly warnOnce: (text: string, fields?: LogFields) => void
  /**
   * Warns that a workflow has left something undone, such as a cleanup step that never ran.
   * Unlike `warn`, this is not throttled, so that the log names each message that may need a repair.
   */
  readonly warnOfLoss: (text: string, fields: LogFields) => void
  /** Creates the context for a step. It has no send methods until `enter` adds them. */
  readonly contextOf: (name: string, transaction?: TTransaction) => StepContext<TTransaction>
  /** Adds the send methods to a context from `contextOf`, and calls `work` with that context. */
  readonly enter: <T>(
    kind: StepRecord['kind'],
    step: StepContext<TTransaction>,
    work: Work<TTransaction, T>,
  ) => Promise<Awaited<T>>
  readonly attempts: StepAttempts
  readonly errors: KnownErrors
  /**
   * Makes the job refuse further signals with these names. If an open transaction is sending a signal to the job,
   * this returns false, and the caller has to try again later.
   */
  readonly closeSignals: (step: string, names: readonly string[]) => Promise<boolean>
  /** With `onWait: 'releaseKey'`, lets the later messages of the job's ordering key run. */
  readonly releaseKey: () => Promise<void>
  /** Ends the job as cancelled, and returns the result for the processor. */
  readonly endAsCancelled: () => Promise<unknown>
}

/** The arguments of `step` or `transactionalStep`. */
export interface StepCall<TTransaction> {
  readonly work: Work<TTransaction>
  readonly isTransactional: boolean
  readonly options: unknown
}

/** The arguments of `run` or `runAll`. */
export interface ChildrenCall {
  readonly job: MessageContract<unknown>
  readonly messages: readonly unknown[]
  readonly options: object
}

/** How the child jobs of one step are sent. */
export interface ChildrenPlan {
  /** The step name from which the ids of the children are derived. */
  readonly sender: string
  readonly sendKeys: readonly (string | undefined)[]
  readonly timeoutMs?: number | undefined
  /** The options for `sendBatch`: those of the call, without the options that only workflows know. */
  readonly options: object
}

/** What a real run and the dry run of `checkWorkflows` do differently. */
export interface StepRules<TTransaction> {
  /**
   * Returns the name under which a call is stored, and the failure that an earlier run has stored for that
   * call, if any.
   */
  resolve(name: string): { readonly name: string; readonly failure: StepOutcome<never> | undefined }
  /**
   * Called before each call that has no stored outcome. For a workflow, this marks the step failures that the
   * function has received so far as permanent, so that a redrive does not retry these steps. The reason is that
   * the new call may be a compensation, such as a refund, after which the failed step must not run again.
   */
  beforeStep(call: Call, follows: string | undefined): Promise<void> | undefined
  /**
   * Called in place of the work of a call that has no stored outcome, and never resolves. Only the dry run of
   * `checkWorkflows` has this rule.
   */
  stopAt?(call: Call): Promise<never>
  /** Tells a dry run that a `runAll` now has another number of items than the children that it has stored. */
  onOtherCount?(step: string): void
  /** Runs a step that has no stored outcome. */
  runStep(step: NewStep, given: StepCall<TTransaction>, call: Call): Promise<StepOutcome<unknown>>
  /** Creates the error with which `run` rejects because its child has not succeeded. */
  failChild(step: StepRecord, fields: object): StepOutcome<never>
  /** Stores that a call was aborted. */
  abort(step: NewStep, call: Call, code: string): Promise<StepOutcome<never>>
  /**
   * Decides how children are sent. If `rerunId` is given, the children get other ids than those from before
   * the rerun.
   */
  planChildren(name: string, call: ChildrenCall, rerunId: string | undefined): ChildrenPlan
  /**
   * True if the step `name` has failed for good and a redrive would have nothing to retry. That happens if every
   * failed step of the job may already have been compensated: `beforeStep` marks such steps, and a redrive skips them.
   */
  staysFailed(name: string): boolean
  /**
   * Turns the result of the run into the result of the message, such as a rejection that names the failed
   * step.
   */
  conclude(running: Promise<unknown>): Promise<unknown>
}
