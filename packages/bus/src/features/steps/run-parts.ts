import type { Clock, HandlerContext, LogFields, MessageBusContext, MessageContract } from '@litebus/core'
import type { CurrentStep, JobRecord, StepRecord, WorkflowStore, WorkflowTerms } from '@litebus/core/adapter'
import type { Cipher, StepAttempts, StepHost } from '@litebus/core/internal'
import type { Call, StepOutcome } from './call.ts'
import type { ErrorClass } from './error-classes.ts'
import type { RunEnd } from './run-end.ts'
import type { Run } from './run.ts'
import type { NewStep, StepLog } from './step-log.ts'
import type { StepTelemetry } from './step-telemetry.ts'
import type { OpenTransaction, StepContext } from './types.ts'

/** A handler with steps, as it passes itself to the bus for one message. */
export interface WorkflowCall<TTransaction> {
  /** The payload. */
  readonly message: unknown
  /** Its function. */
  readonly handle: (message: unknown, context: object) => unknown
  readonly open: OpenTransaction<TTransaction> | undefined
  /** Whether a send on the bus itself counts as one of the running step. */
  readonly hasBusSends: boolean | undefined
  readonly errors: readonly ErrorClass[] | undefined
  readonly terms: WorkflowTerms
}

/** The handlers with steps of one bus. */
export interface Steps<TTransaction> {
  /**
   * Runs a function on the stored steps of its message. `context` may be a copy that a wrapper of the handler has made.
   * `earlierRules` apply instead of those of workflows, unless a workflow has begun the job.
   */
  readonly runWorkflow: (
    context: HandlerContext,
    workflow: WorkflowCall<TTransaction>,
    earlierRules?: (parts: RunParts<TTransaction>) => StepRules<TTransaction>,
  ) => Promise<unknown>
}

/** What steps need of the jobs of their bus. */
export interface ChildJobs {
  /** @throws ArgumentError unless the contract is a job of this service. */
  expectJob(contract: MessageContract<unknown>): void
  read(ids: readonly string[]): Promise<ReadonlyMap<string, JobRecord | undefined>>
  statusOf(
    contract: MessageContract<unknown>,
    record: JobRecord | undefined,
  ): Promise<{ readonly state: string }>
}

/** The function of a step. */
export type Work<TTransaction, T = unknown> = (step: StepContext<TTransaction>) => T

/** What the steps of one run share. */
export interface RunParts<TTransaction> {
  /** The row of the message. */
  readonly id: string
  readonly context: MessageBusContext<TTransaction>
  readonly run: Run
  readonly log: StepLog<TTransaction>
  readonly clock: Clock
  readonly telemetry: StepTelemetry
  readonly jobs: ChildJobs
  readonly cipher: Cipher
  readonly maxValueBytes: number
  /** These two are absent with older packages, on which only resumable handlers run. */
  readonly workflows: WorkflowStore<TTransaction> | undefined
  readonly host: StepHost | undefined
  /** Awaits a call of the store. If that fails, the message waits without using an attempt. */
  readonly reach: <T>(call: T) => Promise<Awaited<T>>
  /** Tells the run of a cancellation that is stored by now. It asks the store only for a job that cleans up. */
  readonly checkCancellation: () => Promise<void> | undefined
  /** Cancels the unfinished children of one step, or else of all. With `waits`, each ends only after its running attempt. */
  readonly cancelChildren: (step?: string, options?: { readonly waits: boolean }) => Promise<void>
  /** Runs `work`, and calls `onLost` if a `bus.transaction` within it loses its connection. */
  readonly watchConnections: <T>(onLost: () => void, work: () => T) => T
  /** Whether the storage fails to answer now. */
  readonly isStorageDown: () => Promise<boolean>
  /** Whether a timeout that is due has to wait for the work that an outage has delayed. */
  readonly holdsTimeout: (id: string, dueAt: number) => Promise<boolean>
  /** Records for operators whether an open transaction that sends a signal keeps a wait from ending. */
  readonly recordSender: (id: string, isOpen: boolean) => void
  /** Records for operators where the message stands. */
  readonly setCurrent: (step: CurrentStep | undefined) => Promise<void>
  /** Makes the calls for timers with these ids count as new. */
  readonly forgetTimerCalls: (ids: readonly string[]) => Promise<void>
  /** The decrypted steps of another row. */
  readonly stepsOf: (id: string) => Promise<readonly StepRecord[]>
  /** Postpones the message for an instance that knows a later version of a contract. */
  readonly needsVersion: (contractName: string, version: number) => RunEnd
  readonly warn: (text: string, fields?: LogFields) => void
  /** Logs each text once per contract. */
  readonly warnOnce: (text: string, fields?: LogFields) => void
  /** Unlike `warn`, it is not throttled, so that the log names each message that may need a repair. */
  readonly warnOfLoss: (text: string, fields: LogFields) => void
  /** A new context for a step, without its methods. */
  readonly contextOf: (name: string, transaction?: TTransaction) => StepContext<TTransaction>
  /** Adds the methods to such a context, and calls work with it. */
  readonly enter: <T>(
    kind: StepRecord['kind'],
    step: StepContext<TTransaction>,
    work: Work<TTransaction, T>,
  ) => Promise<Awaited<T>>
}

/** What the run of a workflow has besides. */
export interface WorkflowParts<TTransaction> extends RunParts<TTransaction> {
  readonly workflows: WorkflowStore<TTransaction>
  readonly attempts: StepAttempts
  readonly errors: readonly ErrorClass[] | undefined
  /** Makes the job refuse further signals with these names. Returns false while a sender has not committed. */
  readonly closeSignals: (step: string, names: readonly string[]) => Promise<boolean>
  /** Lets the later messages of its ordering key run, if the workflow has chosen that. */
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

/** How children are sent. */
export interface ChildrenPlan {
  /** The step name from which their ids are derived. */
  readonly sender: string
  readonly sendKeys: readonly (string | undefined)[]
  readonly timeoutMs?: number | undefined
  /** The options that are left for the send. */
  readonly options: object
}

/** What workflows and resumable handlers do differently. */
export interface StepRules<TTransaction> {
  /** The name under which a call is stored, and the failure that an earlier run has stored for it. */
  resolve(name: string): { readonly name: string; readonly failure: StepOutcome<never> | undefined }
  /** Precedes each step that has no stored outcome, since it may be a compensation. */
  beforeStep(call: Call, follows: string | undefined): Promise<void> | undefined
  /** Runs a step that has no stored outcome. */
  runStep(step: NewStep, given: StepCall<TTransaction>, call: Call): Promise<StepOutcome<unknown>>
  /** Stores that a call was aborted. Without it, calls have no option `signal`. */
  abort?(step: NewStep, call: Call, code: string): Promise<StepOutcome<never>>
  /** With `rerunId`, the children differ from those of the first run. */
  planChildren(name: string, call: ChildrenCall, rerunId: string | undefined): ChildrenPlan
  /** Whether a child has no outcome yet. */
  waitsFor(child: JobRecord): boolean
  /** Whether a parent reads the result of a version that it does not know. */
  readonly readsNewerResults: boolean
  /** Whether a step has a stored failure, and a redrive would repeat neither that step nor another. @defaultValue false */
  staysFailed?(name: string): boolean
  /** Turns the outcome of the run into that of the message. */
  conclude(running: Promise<unknown>): Promise<unknown>
}
