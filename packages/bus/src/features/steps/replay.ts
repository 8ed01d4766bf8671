/*
 * Holds back new work until the function has received all stored outcomes, because those outcomes may make
 * the function abort a call, or may reveal that the function's code has changed.
 *
 * A stored step records in `follows` which outcome was delivered last before the step was called. An
 * unchanged function calls the step again right after that outcome. If that call does not come, the function
 * has changed.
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
   * The stored steps that the function has yet to call. Each name maps to the name of the call whose outcome
   * the step follows.
   */
  readonly #uncalled: Map<string, string | undefined>
  readonly #held: { readonly call: Call; readonly start: () => void }[] = []
  /** Whether calls without a stored outcome are still held back. */
  isActive: boolean

  /**
   * The stored steps that began after the failure of a step that a redrive now retries. Each entry pairs one
   * such later step with the failed step.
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
    for (const step of this.#uncalled.keys())
      if (this.#lacks(step)) return { step, instead: this.held.findLast(({ isNew }) => isNew)?.name }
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

  /** Stops checking for changes in this run. Called after a change has been reported. */
  acceptChange(): void {
    this.#uncalled.clear()
  }

  /**
   * Starts the calls that were held back, and returns whether there were any. Called once all known outcomes
   * are delivered.
   */
  release(): boolean {
    this.isActive &&= this.#uncalled.size > 0
    const held = this.#held.splice(0)
    for (const { start } of held) start()
    return held.length > 0
  }
}

/**
 * Finds the stored steps that began after a failure that a redrive has cleared, and pairs each with the failed
 * step.
 *
 * A redrive resets a failed step, but keeps its record. So a step without attempts, due time and end time is
 * such a failed step. If there are several, the one that failed first is used, which has the lowest `position`.
 * Another step counts as later if the outcome that preceded its start (`follows`) has a higher position than
 * the failure.
 */
function stepsAfterReopenedFailure(steps: readonly StepRecord[]): (readonly [StepRecord, StepRecord])[] {
  const reopened = steps.filter(
    ({ kind, endedAt, attempts, dueAt }) => kind === 'step' && (endedAt ?? attempts ?? dueAt) === undefined,
  )
  if (reopened.length === 0) return []
  const failed = reopened.reduce((first, step) => (step.position < first.position ? step : first))
  const later = new Set(steps.filter(({ position }) => position > failed.position).map(({ name }) => name))
  return steps
    .filter(({ follows }) => follows !== undefined && later.has(follows))
    .map((step) => [step, failed])
}
