/*
 * A run starts nothing until the function has got the stored outcomes: these may abort a call, or show that the function has changed.
 * An unchanged function calls each stored step again, right after the outcome that the step `follows`.
 */
import type { StepRecord } from '@litebus/core/adapter'
import type { Call } from './call.ts'
import type { Outcomes } from './outcomes.ts'
import { RunEnd } from './run-end.ts'

/** A stored step that the function has not called. */
export interface Change {
  readonly step: string
  /** The call that it has made instead. Undefined if it has made none. */
  readonly instead: string | undefined
}

/** The replay of one run. */
export class Replay {
  readonly #outcomes: Outcomes
  /** The stored steps that the function has yet to call, each with the outcome that it follows. */
  readonly #uncalled: Map<string, string | undefined>
  readonly #held: { readonly call: Call; readonly start: () => void }[] = []
  /** Whether calls without a stored outcome are held. */
  isActive: boolean

  /** The steps that began after a failure which a redrive has reopened, each with that failure. */
  readonly #afterFailure: readonly (readonly [step: StepRecord, failed: StepRecord])[]

  /** `checked` has those of the stored steps that the function has to call again. */
  constructor(outcomes: Outcomes, hasSteps: boolean, checked: readonly StepRecord[]) {
    this.#outcomes = outcomes
    this.#uncalled = new Map(checked.map(({ name, follows }) => [name, follows]))
    this.isActive = hasSteps
    this.#afterFailure = stepsAfterReopenedFailure(checked)
  }

  /** The calls that are held. */
  get held(): readonly Call[] {
    return this.#held.map(({ call }) => call)
  }

  noteCall(name: string): void {
    this.#uncalled.delete(name)
  }

  hold(call: Call, start: () => void): void {
    this.#held.push({ call, start })
  }

  /** The first stored step that the function should have called by now. */
  findChange(): Change | undefined {
    for (const step of this.#uncalled.keys())
      if (this.#lacks(step)) return { step, instead: this.held.findLast(({ isNew }) => isNew)?.name }
    return undefined
  }

  /**
   * Ends a redriven run that no longer calls a step which began after the failure. That step was a reaction to the failure, so a new
   * attempt would go on with an effect that may have been undone.
   */
  refusal(): RunEnd | undefined {
    const [step, failed] = this.#afterFailure.find(([{ name }]) => this.#lacks(name)) ?? []
    if (step === undefined || failed === undefined) return undefined
    return RunEnd.rejected(
      'STEP_FAILED',
      `the step "${step.name}" ran after "${failed.name}" had failed, and is not called without that failure, so it may have compensated "${String(step.follows)}"; only a rerun from a step continues this workflow`,
    )
  }

  /** Whether the function should have called this stored step by now. */
  #lacks(step: string): boolean {
    const follows = this.#uncalled.get(step)
    return this.#uncalled.has(step) && (follows === undefined || this.#outcomes.hasDelivered(follows))
  }

  /** Ends the check, after a change has been reported. */
  acceptChange(): void {
    this.#uncalled.clear()
  }

  /** Starts the calls that are held, once all known outcomes are delivered. Returns whether there were any. */
  release(): boolean {
    this.isActive &&= this.#uncalled.size > 0
    const held = this.#held.splice(0)
    for (const { start } of held) start()
    return held.length > 0
  }
}

/** A redrive leaves a failed step with its position, but without an attempt or an outcome. */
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
