import type { Lease, SettleResult } from '../queue/lease.ts'
import type { StepRecord } from './step-record.ts'

/** The options of a workflow that a store records for each of its jobs. An absent one was not chosen. */
export interface WorkflowTerms {
  /** A job keeps the revision of the workflow that first opened it. */
  readonly revision?: number | undefined
  /** With `throw`, a cancellation is stored, and the job runs again to clean up. With `stop`, it ends the job at once. */
  readonly onCancel?: 'throw' | 'stop' | undefined
  /** What the job does if its function has changed. */
  readonly onChange?: 'wait' | 'warn' | undefined
  /** What happens to its ordering key when it first waits. */
  readonly onWait?: 'releaseKey' | 'holdKey' | undefined
}

/** The payload of a job as its schema has returned it. */
export interface AcceptedPayload {
  /** The version of the contract whose schema has returned it. */
  readonly version: number
  /** It may be encrypted, like the value of a step. */
  readonly value: string
}

/** What a workflow records before its first call. */
export interface WorkflowOpening {
  /** They replace the recorded ones, except for `revision`. A workflow with a lower revision than its job records nothing. */
  readonly terms: WorkflowTerms
  /** Stored unless the job has one of this version. A correction sets its version to 0, so that the next run records it anew with its defaults. */
  readonly accepted?: AcceptedPayload | undefined
}

/** How the runs since the latest repair of a job have departed from the steps that it had stored before that repair. */
export interface RepairedPath {
  /** The ids of the reruns that the job had had by then. The path does not apply after another rerun. */
  readonly rerunIds: readonly string[]
  /** The steps that no run has called since the repair. */
  readonly uncalled: readonly string[]
  /** The steps that are now called after another outcome, each with its new `follows`. */
  readonly moved: readonly Pick<StepRecord, 'name' | 'follows'>[]
}

/** A job with steps, as a run finds it. */
export interface OpenedJob {
  /** As from `StepStore.read`. */
  readonly steps: readonly StepRecord[]
  /** Whether a workflow has opened it or has written one of its steps. It then has the rules of workflows for good. */
  readonly isWorkflow: boolean
  /** 1 for a job that had begun before any revision was recorded. */
  readonly revision: number
  /** When its cancellation was stored, by the store's clock, in milliseconds since the epoch. */
  readonly cancelledAt?: number | undefined
  /** The `onCancel` that applies to its parent, and so to a job without one of its own. */
  readonly parentOnCancel?: WorkflowTerms['onCancel']
  /** Whether it has given up its ordering key. @defaultValue false */
  readonly isKeyReleased?: boolean | undefined
  /** Whether it has stored progress. @defaultValue false */
  readonly hasProgress?: boolean | undefined
  /** Whether an operator has corrected it, or has rerun it from a step. Its function may then take another path. */
  readonly isRepaired: boolean
  /** What `saveRepairedPath` has stored. */
  readonly repairedPath?: RepairedPath | undefined
  /** The accepted payload, if one is stored. */
  readonly accepted?: AcceptedPayload | undefined
}

/**
 * The rules and the cancellation of a workflow's job. They follow the job as its steps do. A rerun removes the cancellation.
 *
 * A job that a workflow has begun _cleans up_ unless its `onCancel`, or else its parent's, is `stop`. It is not ended by `JobStore.cancel`, by its parent or, by default, by an operator. That transaction
 * stores the time of its first cancellation, makes it due, and cancels the children of its steps without `mustFinish`.
 *
 * That, and `cancelChildren` with `waits`, does not end a child that has a lease or unfinished children. Unless it cleans up,
 * such a child is stopping. Its own children are cancelled in the same way. It keeps its lease and can succeed, but can neither be opened
 * nor save a step. It is never leased again, and ends as cancelled once it has neither a lease nor an unfinished child, also in place of a
 * dead letter. Of the cancellations of its ancestors, only one with `skipsCleanup` ends it sooner.
 *
 * A request with `handles` needs `keepsWorkflowLifetime` to lease a job that has a `revision`, `onCancel: 'throw'`, `onChange: 'wait'` or an aborted step.
 */
export interface WorkflowLifetime {
  /**
   * Reads a job in one statement. With `opening`, that also records it as a workflow. It waits for no transaction of the
   * application. Only until it has first succeeded for a job can an open sender of a signal make it `busy`: it has then changed
   * nothing, and the caller tries again later. After it, no call of the run waits for a sender.
   */
  open(lease: Lease, opening?: WorkflowOpening): Promise<OpenedJob | 'busy' | 'leaseLost'>
  /**
   * Reads each of these rows as `open` would without `opening`, but needs no lease, takes no lock and writes nothing. It
   * also reads dead letters, and rows without steps. An id that has no row is left out.
   */
  peek(ids: readonly string[]): Promise<ReadonlyMap<string, OpenedJob>>
  /** The accepted payload of a row. */
  readAccepted(id: string): Promise<AcceptedPayload | undefined>
  /** The `cancelledAt` of those of the rows that have one. */
  readCancellations(ids: readonly string[]): Promise<ReadonlyMap<string, number>>
  /** Ends a row as cancelled, together with its unfinished children. */
  endAsCancelled(lease: Lease): Promise<SettleResult>
  /** Lets the later messages of a row's ordering key run, for good. The message keeps its `orderingKey`. */
  releaseKey(lease: Lease): Promise<SettleResult>
  /** Stores the path of a repaired job. A correction removes it, and a rerun from a step may. The job stays `isRepaired`. */
  saveRepairedPath(lease: Lease, path: RepairedPath): Promise<SettleResult>
}
