/*
 * Delivers the outcomes of calls one at a time. To deliver an outcome is to settle the promise of its call.
 * Each outcome is stored with a position, its rank among the outcomes of the job. Every run delivers in that
 * order, so that a race has the same winner in each run.
 */
import type { Call, CallPromise, StepOutcome } from './call.ts'
import { causesOf, isAbortError } from '../definition/step-error.ts'

/** The outcomes of the calls of one run. */
export class Outcomes {
  /** The positions of the outcomes that are being written to the store, by the name of their call. */
  readonly #storing = new Map<string, number>()
  readonly #undelivered: { readonly position: number; readonly call: Call; readonly deliver: () => void }[] =
    []
  readonly #delivered = new Set<string>()
  readonly #errors = new Map<CallPromise<unknown>, unknown>()
  readonly #rejected = new Map<unknown, Call>()
  /**
   * Names of the calls that have returned a value after the function had ended. Undefined until the function
   * ends.
   */
  #lateValues: string[] | undefined
  #isWithholding = false
  /** Name of the call whose outcome was delivered last. */
  lastDelivered: string | undefined

  /** Whether any outcome is waiting to be delivered. */
  get hasUndelivered(): boolean {
    return !this.#isWithholding && this.#undelivered.length > 0
  }

  /** Makes the run deliver no further outcome. Only the dry run of `checkWorkflows` does this. */
  withhold(): void {
    this.#isWithholding = true
  }

  /** The names of the calls that have returned a value after the function had ended. */
  get lateValues(): readonly string[] {
    return this.#lateValues ?? []
  }

  /** Notes that the function has returned or thrown. */
  noteEndOfFunction(): void {
    this.#lateValues = []
  }

  /**
   * Records that the outcome of a call is being stored. The workflow's function receives outcomes in the order of
   * `position`, so later outcomes are held back until this one is stored.
   */
  expect(name: string, position: number): void {
    this.#storing.set(name, position)
  }

  /**
   * Removes the entry that `expect` has made for this call, so that the call no longer holds back later
   * outcomes. Used when the call has ended or has begun to wait.
   */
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
    this.#undelivered.push({ position: outcome.position, call, deliver })
  }

  /**
   * Remembers the error of a call, so that `unawaitedErrors` can report it if the function never awaits the
   * call.
   */
  noteError({ promise }: Call, error: unknown): void {
    this.#errors.set(promise, error)
  }

  /**
   * Settles the promise of the call whose outcome comes first in the stored order, unless an outcome that
   * comes even earlier is still being stored. Returns the call whose outcome was delivered.
   */
  deliverNext(): Call | undefined {
    const next = this.#undelivered.sort((a, b) => b.position - a.position).at(-1)
    if (next === undefined || next.position >= Math.min(...this.#storing.values())) return undefined
    this.#undelivered.pop()
    next.deliver()
    return next.call
  }

  /** Whether the promise of a call has settled. */
  hasDelivered(name: string): boolean {
    return this.#delivered.has(name)
  }

  /** Whether a call that the function has awaited has rejected with this error. */
  hasReceived(error: Error): boolean {
    return this.#rejected.get(error)?.promise.isAwaited === true
  }

  /** True if this call has failed, and the function has awaited the call's promise in more than one place. */
  isShared(name: string): boolean {
    return [...this.#rejected.values()].some((call) => call.name === name && call.promise.isShared)
  }

  /** Returns the name of the call that has rejected with `error`, or with an error that `error` wraps. */
  callOf(error: unknown): string | undefined {
    return causesOf(error).flatMap((one) => this.#rejected.get(one)?.name ?? [])[0]
  }

  /** The errors of the calls that the function has not awaited. */
  unawaitedErrors(): unknown[] {
    return [...this.#errors].flatMap(([{ isAwaited }, error]) => (isAwaited ? [] : [error]))
  }
}
