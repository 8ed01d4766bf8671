/*
 * Holds back new work until the workflow's function has received the outcomes that earlier runs have stored. There
 * are two reasons. The function may react to a stored outcome by aborting a new call, for example the loser of a
 * `Promise.race`. And its reaction may reveal that its code has changed.
 *
 * Changes are detected as follows. An outcome is delivered when the function's promise for it settles. Each stored
 * step has a field `follows`, which names the call whose outcome was delivered just before the step was called. An
 * unchanged function calls the step again right after that outcome. If it does not, the function has changed.
 */
import type { StepRecord } from '@litebus/core/adapter'
import type { Call } from './call.ts'
import type { Outcomes } from './outcomes.ts'
import { RunEnd } from './run-end.ts'

/** A stored step that the function has not called. */
export interface Change {
  readonly step: string
  /** Name of the new call that the function has made instead, if any. */
  readonly instead: string | undefined
}

/**
 * The replay of one run: its first part, in which the function gets the outcomes that earlier runs have
 * stored.
 */
export class Replay {
  readonly #outcomes: Outcomes
  /**
   * The stored steps that the function has not called yet in this run. Maps the name of each step to its `follows`.
   * For example, `ship` maps to `pay` if an earlier run called `ship` right after it got the outcome of `pay`.
   */
  readonly #uncalled: Map<string, string | undefined>
  readonly #held: { readonly call: Call; readonly start: () => void }[] = []
  /** The change despite which the run has continued. */
  #accepted: Change | undefined
  /** Whether calls without a stored outcome are still held back. */
  isActive: boolean

  /**
   * A workflow can go on to further steps after one step has failed for good. When a redrive retries the failed step,
   * this lists those later steps, each paired with the failed step. Otherwise it is empty.
   */
  readonly #afterFailure: readonly (readonly [step: StepRecord, failed: StepRecord])[]

  /** `checked` lists the stored steps that the function has to call again. */
  constructor(outcomes: Outcomes, hasSteps: boolean, checked: readonly StepRecord[]) {
    this.#outcomes = outcomes
    this.#uncalled = new Map(checked.map(({ name, follows }) => [name, follows]))
    this.isActive = hasSteps
    this.#afterFailure = stepsAfterReopenedFailure(checked)
  }

  /** The calls that are being held back. */
  get held(): readonly Call[] {
    return this.#held.map(({ call }) => call)
  }

  noteCall(name: string): void {
    this.#uncalled.delete(name)
  }

  hold(call: Call, start: () => void): void {
    this.#held.push({ call, start })
  }

  /** Returns the first stored step that the function should have called by now, but has not. */
  findChange(): Change | undefined {
    const step = this.#accepted === undefined ? this.#firstLacking() : undefined
    return step === undefined ? undefined : { step, instead: this.held.findLast(({ isNew }) => isNew)?.name }
  }

  /** Returns the first stored step that the function still lacks, if the run has continued after a change. */
  findSkipped(): Change | undefined {
    const step = this.#accepted && this.#firstLacking()
    if (step === undefined) return undefined
    return step === this.#accepted?.step ? this.#accepted : { step, instead: undefined }
  }

  #firstLacking(): string | undefined {
    for (const step of this.#uncalled.keys()) if (this.#lacks(step)) return step
    return undefined
  }

  /**
   * Checks whether it is safe to retry a failed step after a redrive. Returns undefined if so, and otherwise a
   * `RunEnd` that makes the job a dead letter again.
   *
   * The retry is unsafe if an earlier run called some step after the failure, and the function does not call
   * that step now. Such a step may have been a compensation. For example, `ship` failed, and then `refund` ran.
   * Retrying `ship` would ship an order whose payment has been refunded.
   */
  refusal(): RunEnd | undefined {
    if (this.#accepted !== undefined) return undefined
    const [step, failed] = this.#afterFailure.find(([{ name }]) => this.#lacks(name)) ?? []
    if (step === undefined || failed === undefined) return undefined
    return RunEnd.rejected(
      'STEP_FAILED',
      `the step "${step.name}" ran after "${failed.name}" had failed, and is not called without that failure, so it may have compensated "${String(step.follows)}"; only a rerun from a step continues this workflow`,
    )
  }

  /** Whether the function should have called this stored step by now, but has not. */
  #lacks(step: string): boolean {
    const follows = this.#uncalled.get(step)
    return this.#uncalled.has(step) && (follows === undefined || this.#outcomes.hasDelivered(follows))
  }

  /** Stops checking for changes in this run. Called after a change has been logged. */
  acceptChange(change: Change): void {
    this.#accepted = change
  }

  /**
   * Starts the calls that were held back, and returns whether there were any. Called once all known outcomes
   * are delivered.
   */
  release(): boolean {
    this.isActive &&= this.#accepted === undefined && this.#uncalled.size > 0
    const held = this.#held.splice(0)
    for (const { start } of held) start()
    return held.length > 0
  }
}

/**
 * Finds the steps that began after another step had failed, if a redrive is now retrying the failed step. Between the
 * failure and the redrive, the workflow may have received further outcomes, and started steps in response. Returns
 * those steps, each paired with the failed step.
 *
 * Two fields of a stored step show this. `position` numbers the outcomes in the order in which the workflow received
 * them. `follows` names the call whose outcome the workflow received last before it started this step.
 *
 * For example, `ship` failed at position 3, a parallel step `notify` ended at position 4, and the function then
 * called `refund`. So `refund` follows `notify`, whose position is above 3, and `refund` is returned. `notify` itself
 * is not returned, because it was called before the failure.
 *
 * The failed step is recognized by its record: a redrive keeps the record, but clears its attempts, due time and end
 * time, or for children only the end time. If several steps have failed, the step with the lowest `position` is used, since it failed first.
 */
function stepsAfterReopenedFailure(steps: readonly StepRecord[]): (readonly [StepRecord, StepRecord])[] {
  const reopened = steps.filter(({ kind, endedAt, attempts, dueAt, hasFailures }) =>
    kind === 'step'
      ? (endedAt ?? attempts ?? dueAt) === undefined
      : hasFailures === true && endedAt === undefined,
  )
  if (reopened.length === 0) return []
  const failed = reopened.reduce((first, step) => (step.position < first.position ? step : first))
  const later = new Set(steps.filter(({ position }) => position > failed.position).map(({ name }) => name))
  return steps
    .filter(({ follows }) => follows !== undefined && later.has(follows))
    .map((step) => [step, failed])
}
