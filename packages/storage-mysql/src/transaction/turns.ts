/* Decides what runs next on the connection of an awake gate: a statement of the application, or the write of a call. */
import { transactionEnded, type Call, type Write } from './calls.ts'
import type { Kind } from './statement-kind.ts'

/** It must not reject. */
type Step = () => Promise<void>

/** These do not wait for calls that are being prepared: they either cannot end the transaction, or undo those calls. */
const passing: ReadonlySet<Kind> = new Set(['command', 'inert', 'plain', 'rollback', 'rollbackTo'])

/** Runs one step at a time. */
export class Turns {
  readonly #perform: (call: Call, write: Write<unknown>) => Promise<void>
  readonly #queue: { readonly waits: boolean; readonly step: Step }[] = []
  /** The calls that are bound to the open transaction and have not written yet, in the order of their tickets. */
  #calls: Call[] = []
  #isBusy = false

  /** `perform` runs the write of a call, and settles that call. */
  constructor(perform: (call: Call, write: Write<unknown>) => Promise<void>) {
    this.#perform = perform
  }

  get isBusy(): boolean {
    return this.#isBusy
  }

  /** Runs a step after the earlier ones. The `kind` of its statement decides whether it also waits for calls. */
  enqueue(step: Step, kind: Kind = 'plain'): void {
    this.#queue.push({ waits: !passing.has(kind), step })
    this.advance()
  }

  /** Gives a call the next turn as soon as its write is ready. */
  accept(call: Call): void {
    call.turns = this
    this.#calls.push(call)
  }

  withdraw(call: Call): void {
    this.#calls = this.#calls.filter((other) => other !== call)
    this.advance()
  }

  /** Rejects the calls that have not written yet. */
  dropCalls(cause?: unknown): void {
    for (const call of this.#calls.splice(0)) call.reject(transactionEnded(cause))
  }

  advance(): void {
    if (this.#isBusy) return
    const step = this.#nextStep()
    if (step === undefined) return
    this.#isBusy = true
    void step().finally(() => {
      this.#isBusy = false
      this.advance()
    })
  }

  #nextStep(): Step | undefined {
    // Any call that is ready goes first, because an earlier call may be waiting for its result.
    const ready = this.#calls.find(({ write }) => write !== undefined)
    if (ready?.write !== undefined) {
      const { write } = ready
      this.#calls = this.#calls.filter((call) => call !== ready)
      return () => this.#perform(ready, write)
    }
    return this.#queue[0]?.waits === true && this.#calls.length > 0 ? undefined : this.#queue.shift()?.step
  }
}
