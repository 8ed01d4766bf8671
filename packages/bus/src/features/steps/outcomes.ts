/* Calls settle one by one in the order of their positions, so that each run has the same winner of a race. */
import type { Call, CallPromise, StepOutcome } from './call.ts'
import { causesOf, isAbortError } from './step-error.ts'

/** The outcomes of the calls of one run. */
export class Outcomes {
  /** The positions of the outcomes that are being stored, by name. */
  readonly #storing = new Map<string, number>()
  readonly #undelivered: { readonly position: number; readonly deliver: () => void }[] = []
  readonly #delivered = new Set<string>()
  readonly #errors = new Map<CallPromise<unknown>, unknown>()
  readonly #rejected = new Map<unknown, Call>()
  /** The calls that have returned a value after the function had ended. Undefined until then. */
  #lateValues: string[] | undefined
  /** The call whose outcome the function has got last. */
  lastDelivered: string | undefined

  /** Whether an outcome is known that the function has not got yet. */
  get hasUndelivered(): boolean {
    return this.#undelivered.length > 0
  }

  /** The names of the calls that have returned a value after the function had ended. */
  get lateValues(): readonly string[] {
    return this.#lateValues ?? []
  }

  /** Notes that the function has returned or thrown. */
  noteEndOfFunction(): void {
    this.#lateValues = []
  }

  /** Holds back later outcomes until this one is stored. */
  expect(name: string, position: number): void {
    this.#storing.set(name, position)
  }

  /** Ends that, because the call has ended or waits. */
  forget(name: string): void {
    this.#storing.delete(name)
  }

  /** Queues the outcome of a call. */
  add<T>(
    call: Call,
    outcome: StepOutcome<T>,
    { resolve, reject }: { readonly resolve: (value: T) => void; readonly reject: (error: unknown) => void },
  ): void {
    const isAbort = 'error' in outcome && isAbortError(outcome.error)
    if ('error' in outcome && !isAbort) this.noteError(call, outcome.error)
    const deliver = (): void => {
      this.#delivered.add(call.name)
      this.lastDelivered = call.name
      if ('value' in outcome) {
        this.#lateValues?.push(call.name)
        resolve(outcome.value)
      } else {
        this.#rejected.set(outcome.error, call)
        if (isAbort) call.promise.markHandled()
        reject(outcome.error)
      }
    }
    this.#undelivered.push({ position: outcome.position, deliver })
  }

  /** Notes the error of a call, in case the function never awaits it. */
  noteError({ promise }: Call, error: unknown): void {
    this.#errors.set(promise, error)
  }

  /** Settles the next call, unless an earlier outcome is still being stored. Returns whether it did. */
  deliverNext(): boolean {
    const next = this.#undelivered.sort((a, b) => b.position - a.position).at(-1)
    if (next === undefined || next.position >= Math.min(...this.#storing.values())) return false
    this.#undelivered.pop()
    next.deliver()
    return true
  }

  /** Whether the promise of a call has settled. */
  hasDelivered(name: string): boolean {
    return this.#delivered.has(name)
  }

  /** Whether the error of a call has reached the function. */
  hasReceived(error: Error): boolean {
    return this.#rejected.get(error)?.promise.isAwaited === true
  }

  /** Whether the error of a call has reached several places of the function. */
  isShared(name: string): boolean {
    return [...this.#rejected.values()].some((call) => call.name === name && call.promise.isShared)
  }

  /** The call whose error this is, or wraps. */
  callOf(error: unknown): string | undefined {
    return causesOf(error).flatMap((one) => this.#rejected.get(one)?.name ?? [])[0]
  }

  /** The errors of the calls that the function has not awaited. */
  unawaitedErrors(): unknown[] {
    return [...this.#errors].flatMap(([{ isAwaited }, error]) => (isAwaited ? [] : [error]))
  }
}
