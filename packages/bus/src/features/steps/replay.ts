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
   * Returns a `RunEnd` that rejects a redriven job whose function no longer calls a step that began after the
   * failure. Such a step may have been a compensation, for example a refund. Retrying the failed step would
   * continue the workflow although an earlier effect may have been undone.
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
 * Finds the steps that began after the first failure that a redrive has cleared. Such a failed step can be
 * recognized because it is still stored, with its rank among the outcomes (`position`), but has no attempt,
 * due time or end.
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
