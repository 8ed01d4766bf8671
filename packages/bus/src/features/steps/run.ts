import { isLiteBusError, postpone, reject, type Clock, type HandlerContext } from '@litebus/core'
import { hasSqlState, onNextTurn } from '@litebus/core/internal'

/** A serialization failure and a deadlock: the database asks to repeat the transaction. */
const conflicts = ['40001', '40P01']

/** Thrown inside a step, it ends the run without reaching the handler, whose `catch` could take it for a failed effect. */
export class RunEnd extends Error {
  /** Returns or throws in place of the handler. */
  readonly outcome: () => unknown
  constructor(outcome: () => unknown) {
    super('the run of a resumable handler has ended')
    this.outcome = outcome
  }

  /** The message runs again without using an attempt. */
  static postponed(afterMs: number): RunEnd {
    return new RunEnd(() => postpone({ afterMs }))
  }

  /** The message becomes a dead letter, since a retry would only repeat effects. */
  static rejected(code: string, reason: string): RunEnd {
    return new RunEnd(() => reject({ code, reason }))
  }

  /** The attempt fails. */
  static failed(error: unknown): RunEnd {
    if (error instanceof RunEnd) return error
    return new RunEnd(() => {
      throw error
    })
  }
}

/** A step has finished or failed, with its place among the others, or it waits. */
export type StepState<T> =
  | { readonly value: T; readonly position: number }
  | { readonly error: Error; readonly position: number }
  | { readonly dueAt: number }

/** Notes whether the handler has asked for its outcome. `await` calls the `then` of a subclass. */
class StepPromise<T> extends Promise<T> {
  isAwaited = false
  onAwait: (() => void) | undefined
  override then<A = T, B = never>(
    onValue?: ((value: T) => A | PromiseLike<A>) | null,
    onError?: ((error: unknown) => B | PromiseLike<B>) | null,
  ): Promise<A | B> {
    this.isAwaited = true
    this.onAwait?.()
    return super.then(onValue, onError)
  }
}

/** One call of a resumable handler. It ends when no step is running, and the handler has ended or awaits a step that waits. */
export class Run {
  readonly #clock: Clock
  readonly #context: Pick<HandlerContext, 'signal' | 'stopping'>
  readonly #idle: PromiseWithResolvers<RunEnd> = Promise.withResolvers()
  readonly #finished: { readonly position: number; readonly resolve: () => void }[] = []
  readonly #errors = new Map<StepPromise<unknown>, unknown>()
  readonly #rejected = new Map<Error, StepPromise<unknown>>()
  #running = 0
  #replaying = 0
  #dueAt = Number.POSITIVE_INFINITY
  #end: RunEnd | undefined
  #isPlanned = false
  #isWaiting = false
  /** Whether it has ended only to wait. */
  isSuspended = false
  /** Whether its outcome is the handler's own. */
  isEndedByHandler = false

  constructor(clock: Clock, context: Pick<HandlerContext, 'signal' | 'stopping'>) {
    this.#clock = clock
    this.#context = context
  }

  /** Calls the handler, and returns or throws what the processor gets. */
  async handle(handle: () => unknown): Promise<unknown> {
    const call = async (): Promise<void> => {
      try {
        const returned = await handle()
        this.isEndedByHandler = this.#end === undefined
        this.#end ??= new RunEnd(() => {
          // A missing `await` must not drop the effect of a step.
          for (const [{ isAwaited }, error] of this.#errors)
            if (!isAwaited) return RunEnd.failed(error).outcome()
          return returned
        })
      } catch (error) {
        this.isEndedByHandler = this.#end === undefined
        this.#end ??= RunEnd.failed(error)
      }
      this.#plan()
    }
    void call()
    return (await this.#idle.promise).outcome()
  }

  /** Whether the error of a step has reached the handler. */
  hasReceived(error: Error): boolean {
    return this.#rejected.get(error)?.isAwaited === true
  }

  /** Whether an error says nothing about the work of its step, so that the handler must not compensate it. */
  isInterruptedBy(error: unknown): boolean {
    const { signal, stopping } = this.#context
    if (signal.aborted || stopping.aborted) return true
    return (
      error instanceof RunEnd || isLiteBusError(error, 'STORE_UNAVAILABLE') || hasSqlState(error, conflicts)
    )
  }

  /** Runs a step, unless the run is ending. `isReplay`: it has finished in an earlier run. */
  step<T>(isReplay: boolean, work: () => Promise<StepState<T>>): Promise<T> {
    const { signal, stopping } = this.#context
    if (signal.aborted) this.#end ??= RunEnd.failed(signal.reason)
    if (stopping.aborted && !isReplay) this.#end ??= RunEnd.postponed(0)
    const result = Promise.withResolvers<T>()
    const promise = new StepPromise<T>((resolve) => {
      resolve(result.promise)
    })
    // The handler may await it after another step, or not in this run.
    promise.catch(() => undefined)
    promise.isAwaited = false
    const count = (change: number): void => {
      this.#running += change
      if (isReplay) this.#replaying += change
    }
    const call = async (): Promise<void> => {
      count(1)
      try {
        const state = await work()
        if ('dueAt' in state) {
          this.#dueAt = Math.min(this.#dueAt, state.dueAt)
          promise.onAwait = () => {
            this.#isWaiting = true
            this.#plan()
          }
          if (promise.isAwaited) promise.onAwait()
        } else if ('error' in state) {
          const { error, position } = state
          const resolve = (): void => {
            this.#rejected.set(error, promise)
            result.reject(error)
          }
          this.#errors.set(promise, error)
          this.#finished.push({ position, resolve })
        } else this.#finished.push({ ...state, resolve: result.resolve.bind(undefined, state.value) })
      } catch (error) {
        // A stop has kept the error from the handler, so it must not use an attempt either.
        const end = RunEnd.failed(stopping.aborted && !(error instanceof RunEnd) ? stopping.reason : error)
        this.#errors.set(promise, end)
        this.#end ??= end
      }
      count(-1)
      this.#plan()
    }
    if (this.#end === undefined) void call()
    else this.#plan()
    return promise
  }

  /** In the meantime, the handler reaches its next steps. */
  #plan(): void {
    if (this.#isPlanned) return
    this.#isPlanned = true
    onNextTurn(() => {
      this.#isPlanned = false
      this.#continue()
    })
  }

  /** Steps resolve one by one in the order in which they finished, so that each run has the same winner of a race. */
  #continue(): void {
    if (this.#replaying > 0) return
    const next = this.#end ? undefined : this.#finished.sort((a, b) => b.position - a.position).pop()
    if (next !== undefined) {
      next.resolve()
      this.#plan()
    } else if (this.#running === 0 && (this.#end !== undefined || this.#isWaiting)) {
      this.isSuspended ||= this.#end === undefined
      this.#end ??= RunEnd.postponed(this.#dueAt - this.#clock.now())
      this.#idle.resolve(this.#end)
    }
  }
}
