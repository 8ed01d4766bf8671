/*
 * A run starts nothing until the function has got the stored outcomes: these may abort a call, or show that the function has changed.
 * An unchanged function calls each stored step again, right after the outcome that the step `follows`.
 */
import type { StepRecord } from '@litebus/core/adapter'
import type { Call } from './call.ts'
import type { Outcomes } from './outcomes.ts'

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

  /** `checked` has those of the stored steps that the function has to call again. */
  constructor(outcomes: Outcomes, hasSteps: boolean, checked: readonly StepRecord[]) {
    this.#outcomes = outcomes
    this.#uncalled = new Map(checked.map(({ name, follows }) => [name, follows]))
    this.isActive = hasSteps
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
    for (const [step, follows] of this.#uncalled)
      if (follows === undefined || this.#outcomes.hasDelivered(follows))
        return { step, instead: this.held.findLast(({ isNew }) => isNew)?.name }
    return undefined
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
