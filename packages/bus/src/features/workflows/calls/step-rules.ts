import type { MessageContract } from '@litebus/core'
import type { StepRecord } from '@litebus/core/adapter'
import type { Call, StepOutcome } from '../engine/call.ts'
import type { NewStep } from '../log/step-log.ts'
import type { Work } from '../scope/run-scope.ts'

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
