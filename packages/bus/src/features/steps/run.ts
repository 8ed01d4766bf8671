/* The event loop of one call of a handler with steps. */
import type { Clock, HandlerContext } from '@litebus/core'
import type { Timer } from '@litebus/core/adapter'
import { isRetryOrReject, onNextTurn } from '@litebus/core/internal'
import { RunEnd } from './run-end.ts'
import { causesOf } from './step-error.ts'

/** A wake-up does not reach a message that has a lease, so a run that continues looks for signals and children itself. */
const pollMs = { min: 250, perWait: 25 }

/** The longest head start that a branch keeps over another, if both have become due during an outage. */
const maxHeadStartMs = 60_000

/** A step has finished or failed, with its place among the others. */
export type StepOutcome<T> = { readonly position: number } & (
  { readonly value: T } | { readonly error: Error }
)

/** What a step waits for. */
interface Wait {
  /** When it continues. */
  readonly dueAt: number
  /** When its signal or the end of its children came. Such events are due in this order, and before any time. */
  readonly happenedAt?: number
  /** Whether it also continues at intervals while other steps keep the run going. */
  readonly polls?: boolean
  /** Whether it leaves the slot even if it is due, so that limits apply to each attempt. */
  readonly yields?: boolean
  /** Whether it is the backoff of a step. Unlike other waits, that goes on after the handler has ended. */
  readonly isRetry?: boolean
}

/** Resolves with true when the wait is due, and with false for a poll. It never settles if the run ends first. */
export type WaitFor = (wait: Wait) => Promise<boolean>

/** A call of a step. */
interface Call {
  readonly name: string
  /** Whether it runs code of the application, which may take any time. */
  readonly isWork: boolean
  /** Whether an earlier run has stored its outcome. */
  isReplay: boolean
  /** The user's choice of whether it goes on after the handler has ended. */
  readonly mustFinish: boolean | undefined
  /** Whether it waits for child jobs. */
  readonly hasChildren: boolean
}

interface Waiting extends Wait {
  readonly call: Call
  readonly promise: StepPromise<unknown>
  readonly since: number
  /** Replaces `dueAt` while a step runs. */
  laterDueAt?: number
  readonly resolve: (isDue: boolean) => void
}

/** Keeps a run from being suspended while its handler awaits something outside a step. */
export interface Grace {
  /** The number of steps that the handler calls before that. */
  readonly calls: number
  readonly forMs: number
}

interface RunOptions {
  readonly clock: Clock
  readonly context: Pick<HandlerContext, 'signal' | 'stopping'>
  /** Whether waits end while other steps run, and other branches go on with their steps after the handler has ended. */
  readonly isConcurrent: boolean
  readonly grace: Grace | undefined
  /** Called once if the handler continues although its run was suspended. */
  readonly onLate: (grace: Grace) => void
  /** Called when the first step starts, and when the last one has ended. */
  readonly onBusy: (isBusy: boolean) => void
}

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

/** A run ends when no step is running, and the handler has ended or awaits a step that waits. */
export class Run {
  readonly #options: RunOptions
  readonly #idle: PromiseWithResolvers<RunEnd> = Promise.withResolvers()
  readonly #running = new Set<Call>()
  readonly #waiting = new Set<Waiting>()
  /** The positions of the outcomes that are being stored, by name. */
  readonly #storing = new Map<string, number>()
  readonly #finished: { readonly position: number; readonly deliver: () => void }[] = []
  readonly #delivered = new Set<string>()
  readonly #errors = new Map<StepPromise<unknown>, unknown>()
  readonly #rejected = new Map<Error, StepPromise<unknown>>()
  readonly #stepsByError = new Map<unknown, string>()
  #calls = 0
  #calledAt: number
  #isSuspended = false
  #end: RunEnd | undefined
  #timer: Timer | undefined
  #afterReplay: (() => void) | undefined
  #isPlanned = false
  /** Whether the handler has ended, but another branch may still have to run a step, such as a refund. */
  #lingers = false
  /** Whether its outcome is the handler's own. */
  isEndedByHandler = false
  /** Whether the handler has returned a result. */
  hasSucceeded = false
  /** The step whose outcome the handler has got last. */
  lastDelivered: string | undefined
  /** The steps for which it was suspended. */
  waitingSteps: readonly string[] = []
  /** A call of another branch that stays unfinished because the handler has ended, unless the user has allowed that. */
  droppedStep: string | undefined
  /** The step whose error has ended it. */
  failedStep: string | undefined

  constructor(options: RunOptions) {
    this.#options = options
    this.#calledAt = options.clock.now()
  }

  /** Whether the bus is stopping, or the dispatch was aborted. An error then says nothing about its step. */
  get isInterrupted(): boolean {
    const { signal, stopping } = this.#options.context
    return signal.aborted || stopping.aborted
  }

  /** The step whose work has started last, among those that are running. */
  get runningStep(): string | undefined {
    return [...this.#running].findLast(({ isWork, isReplay }) => isWork && !isReplay)?.name
  }

  /** Calls the handler, and returns or throws what the processor gets. */
  async handle(handle: () => unknown): Promise<unknown> {
    const { isConcurrent } = this.#options
    const call = async (): Promise<void> => {
      try {
        const returned = await handle()
        this.isEndedByHandler = this.#end === undefined
        this.hasSucceeded = this.isEndedByHandler && !isRetryOrReject(returned)
        this.#lingers =
          this.isEndedByHandler && isConcurrent && !(isRetryOrReject(returned) && returned.kind === 'retry')
        this.#end ??= new RunEnd(() => {
          // A missing `await` must not drop the effect of a step.
          for (const [{ isAwaited }, error] of this.#errors)
            if (!isAwaited) return RunEnd.failed(error).outcome()
          return returned
        })
      } catch (error) {
        this.failedStep ??= causesOf(error).flatMap((one) => this.#stepsByError.get(one) ?? [])[0]
        this.isEndedByHandler = this.#end === undefined
        this.#lingers = this.isEndedByHandler && isConcurrent
        this.#end ??= RunEnd.failed(error)
      }
      this.#noteCall()
      this.#plan()
    }
    this.#options.onBusy(false)
    this.#plan()
    void call()
    return (await this.#idle.promise).outcome()
  }

  /** Whether the error of a step has reached the handler. */
  hasReceived(error: Error): boolean {
    return this.#rejected.get(error)?.isAwaited === true
  }

  /** Whether the promise of a step has settled. */
  hasDelivered(name: string): boolean {
    return this.#delivered.has(name)
  }

  /** Runs an action once the handler has got all outcomes that are known. A later call replaces it. */
  afterReplay(action: () => void): void {
    this.#afterReplay = action
    this.#plan()
  }

  /** Holds back later outcomes until this one is stored. */
  expect(name: string, position: number): void {
    this.#storing.set(name, position)
  }

  /** Runs a step, unless the run is ending. */
  step<T>(call: Call, work: (waitFor: WaitFor) => Promise<StepOutcome<T>>): Promise<T> {
    const { signal, stopping } = this.#options.context
    this.#noteCall()
    if (signal.aborted) this.#interrupt(RunEnd.failed(signal.reason))
    if (stopping.aborted && !call.isReplay) this.#interrupt(RunEnd.postponed(0))
    const result = Promise.withResolvers<T>()
    const promise = new StepPromise<T>((resolve) => {
      resolve(result.promise)
    })
    // The handler may await it after another step, or not in this run.
    promise.catch(() => undefined)
    promise.isAwaited = false
    const waitFor: WaitFor = (wait) =>
      new Promise((resolve) => {
        call.isReplay = false
        promise.onAwait = this.#plan.bind(this)
        this.#waiting.add({ ...wait, call, promise, resolve, since: this.#options.clock.now() })
        this.#leave(call)
      })
    const finish = (outcome: StepOutcome<T>): void => {
      if ('error' in outcome) this.#errors.set(promise, outcome.error)
      const deliver = (): void => {
        this.#delivered.add(call.name)
        this.lastDelivered = call.name
        if ('value' in outcome) result.resolve(outcome.value)
        else {
          this.#stepsByError.set(outcome.error, call.name)
          this.#rejected.set(outcome.error, promise)
          result.reject(outcome.error)
        }
      }
      this.#finished.push({ position: outcome.position, deliver })
      this.#leave(call)
    }
    const interrupt = (error: unknown): void => {
      // A stop has kept the error from the handler, so it must not use an attempt either.
      const end = RunEnd.failed(stopping.aborted && !(error instanceof RunEnd) ? stopping.reason : error)
      this.#errors.set(promise, end)
      this.failedStep ??= call.name
      this.#interrupt(end)
      this.#leave(call)
    }
    if (
      this.#end === undefined ||
      (this.#lingers && (call.isWork || call.isReplay || call.mustFinish === true))
    ) {
      this.#enter(call)
      work(waitFor).then(finish, interrupt)
    } else {
      if (this.#lingers && call.mustFinish === undefined) this.droppedStep ??= call.name
      this.#plan()
    }
    return promise
  }

  /** The outcome of the handler has to wait for a run in which all branches get to their end. */
  #interrupt(end: RunEnd): void {
    if (this.#lingers) [this.#end, this.#lingers, this.hasSucceeded] = [end, false, false]
    this.#end ??= end
  }

  #noteCall(): void {
    const { clock, onLate } = this.#options
    const now = clock.now()
    if (this.#isSuspended) onLate({ calls: this.#calls, forMs: 1000 + 2 * (now - this.#calledAt) })
    this.#isSuspended = false
    this.#calls += 1
    this.#calledAt = now
  }

  #enter(call: Call): void {
    if (this.#running.add(call).size === 1) this.#options.onBusy(true)
  }

  #leave(call: Call): void {
    this.#running.delete(call)
    this.#storing.delete(call.name)
    if (this.#running.size === 0) this.#options.onBusy(false)
    this.#plan()
  }

  /** In the meantime, the handler reaches its next steps. */
  #plan(): void {
    if (this.#isPlanned) return
    this.#isPlanned = true
    onNextTurn(() => {
      this.#isPlanned = false
      this.#timer?.cancel()
      this.#continue()
    })
  }

  /** Steps resolve one by one in the order of their positions, so that each run has the same winner of a race. */
  #continue(): void {
    const running = [...this.#running]
    if (running.some(({ isReplay }) => isReplay)) return
    const next =
      this.#end && !this.#lingers ? undefined : this.#finished.sort((a, b) => b.position - a.position).at(-1)
    if (next === undefined) {
      this.#afterReplay?.()
      this.#afterReplay = undefined
      // The other calls only use the store, and may find an earlier event there.
      if (running.every(({ isWork }) => isWork)) this.#serveWaits()
    } else if (next.position < Math.min(...this.#storing.values())) {
      this.#finished.pop()?.deliver()
      this.#plan()
    }
  }

  /** Continues the first wait that is due, or else ends the run if nothing is left to do. */
  #serveWaits(): void {
    const { clock, isConcurrent, grace } = this.#options
    const now = clock.now()
    const waits = [...this.#waiting]
      .filter((wait) => this.#end === undefined || (this.#lingers && outlastsHandler(wait)))
      .sort((a, b) => (a.happenedAt ?? Infinity) - (b.happenedAt ?? Infinity) || a.dueAt - b.dueAt)
    const [first] = waits
    const hasGrace = grace !== undefined && this.#calls <= grace.calls && !this.#end && !this.isInterrupted
    const graceMs = hasGrace ? this.#calledAt + grace.forMs - now : 0
    const staysAlive = this.#running.size > 0 || graceMs > 0
    const isDue = first !== undefined && this.#dueAtOf(first) <= (isConcurrent ? now : first.since)
    if (isDue && !this.isInterrupted && (staysAlive || first.yields !== true)) {
      if (isConcurrent) keepHeadStart(first, waits, now)
      this.#resume(first, true)
    } else if (staysAlive) this.#watch(isConcurrent && !this.isInterrupted ? waits : [], graceMs)
    else if (this.#end !== undefined || waits.some(({ promise }) => promise.isAwaited)) {
      this.#isSuspended ||= this.#end === undefined
      if (first !== undefined) {
        this.#end = RunEnd.postponed(first.dueAt - now)
        this.hasSucceeded = false
        this.waitingSteps = waits.map(({ call }) => call.name)
      } else if (this.#lingers)
        this.droppedStep ??= [...this.#waiting].find(
          ({ call }) => (call.isWork || call.hasChildren) && call.mustFinish === undefined,
        )?.call.name
      this.#waiting.clear()
      this.#lingers = false
      if (this.#end !== undefined) this.#idle.resolve(this.#end)
    }
  }

  /** Polls, or sets a timer for the next thing to do. */
  #watch(waits: readonly Waiting[], graceMs: number): void {
    const { clock } = this.#options
    const now = clock.now()
    const polling = waits.filter(({ polls }) => polls)
    const pollAt =
      Math.min(...polling.map(({ since }) => since)) + pollMs.min + polling.length * pollMs.perWait
    const delayMs = Math.min(
      pollAt - now,
      (waits[0] ? this.#dueAtOf(waits[0]) : Infinity) - now,
      graceMs > 0 ? graceMs : Infinity,
    )
    if (pollAt <= now) for (const wait of polling) this.#resume(wait, false)
    // It is short, so that a step which hangs through a stop leaves no timer behind.
    else if (delayMs < Infinity) this.#timer = clock.schedule(Math.min(delayMs, 1000), this.#plan.bind(this))
  }

  #dueAtOf({ dueAt, laterDueAt = dueAt }: Waiting): number {
    return this.#running.size > 0 ? laterDueAt : dueAt
  }

  #resume(wait: Waiting, isDue: boolean): void {
    this.#waiting.delete(wait)
    this.#enter(wait.call)
    wait.resolve(isDue)
    this.#plan()
  }
}

/** Any other wait may have lost a race, and may never end. */
function outlastsHandler({ call, promise, isRetry }: Waiting): boolean {
  return call.mustFinish === true || (call.isWork && (isRetry === true || !promise.isAwaited))
}

/** Overdue waits continue at their original intervals. Otherwise a deadline would win its race against any step that the first one starts. */
function keepHeadStart({ dueAt, happenedAt = dueAt }: Wait, waits: readonly Waiting[], now: number): void {
  for (const wait of waits)
    if (wait.dueAt <= now) wait.laterDueAt ??= now + Math.min(wait.dueAt - happenedAt, maxHeadStartMs)
}
