/* The event loop of one call of a handler with steps. `run-phase.ts` has its phases. */
import type { Clock, HandlerContext } from '@litebus/core'
import type { StepRecord, Timer } from '@litebus/core/adapter'
import { isRetryOrReject, onNextTurn } from '@litebus/core/internal'
import { CallPromise, isAborted, type Call, type CallTerms, type StepOutcome, type Wait } from './call.ts'
import { Outcomes } from './outcomes.ts'
import { Replay, type Change } from './replay.ts'
import { RunEnd, type Aborted } from './run-end.ts'
import { isOpen, isOver, nextPhase, type Phase, type RunEvent, type RunOutcome } from './run-phase.ts'
import { keepHeadStart, nextAborted, nextPollAt, pendingWaits, type Waiting } from './waits.ts'

/** With `onChange: 'wait'`, how long a replay waits for the call of a stored step. */
const changeGraceMs = 1000

/** Keeps a run from being suspended while its function awaits something outside a step. */
export interface Grace {
  /** The number of calls that the function makes before that. */
  readonly calls: number
  readonly forMs: number
}

/** What a run does about a function that has changed. */
interface ChangeCheck {
  /** The stored steps that the function has to call again. */
  readonly steps: readonly StepRecord[]
  /** Logs a change, after which the run goes on. */
  readonly warn: (change: Change) => void
  /** With `onChange: 'wait'`: ends the run instead. */
  readonly hold: ((change: Change) => RunEnd) | undefined
}

interface RunOptions {
  readonly clock: Clock
  readonly context: Pick<HandlerContext, 'signal' | 'stopping'>
  /** Aborts if the job is a stopping child. No call starts any more, and the running steps are asked to end. */
  readonly halted: AbortSignal
  /** Whether waits end while other steps run, and other branches go on with their steps after the function has ended. */
  readonly isConcurrent: boolean
  /** Whether earlier runs have stored steps. */
  readonly hasSteps: boolean
  readonly changes: ChangeCheck
  readonly grace: Grace | undefined
  /** Called once if the function continues although its run was suspended. */
  readonly onLate: (grace: Grace) => void
  /** Called when the first step starts, and when the last one has ended. */
  readonly onBusy: (isBusy: boolean) => void
}

/** A run ends when no step is running, and the function has ended or awaits a call that waits. */
export class Run {
  readonly outcomes: Outcomes = new Outcomes()
  /** The signal of the function and of its steps. */
  readonly signal: AbortSignal
  readonly #options: RunOptions
  readonly #replay: Replay
  readonly #over: PromiseWithResolvers<RunOutcome> = Promise.withResolvers()
  readonly #running = new Set<Call>()
  readonly #waiting = new Set<Waiting>()
  /** The user's signals, to which it listens. */
  readonly #signals = new Set<AbortSignal>()
  readonly #cancellation = { controller: new AbortController(), at: Infinity }
  /** The number of the function's calls, the time of the last, and the time of the last outcome that it has got. */
  readonly #activity: { calls: number; calledAt: number; deliveredAt: number }
  #phase: Phase = { name: 'running' }
  #isPlanned = false
  #timer: Timer | undefined
  #afterReplay: (() => void) | undefined
  /** The calls for which it has ended to wait. */
  waitingSteps: readonly string[] = []
  /** A call of another branch that stays unfinished because the function has ended, unless the user has allowed that. */
  droppedStep: string | undefined
  /** A step with `mustFinish: false` that was waiting for its next attempt when the function ended. */
  droppedRetry: string | undefined
  /** The call whose error has ended it. */
  failedStep: string | undefined

  constructor(options: RunOptions) {
    const now = options.clock.now()
    this.#options = options
    this.signal = AbortSignal.any([options.context.signal, options.halted])
    this.#replay = new Replay(this.outcomes, options.isConcurrent && options.hasSteps, options.changes.steps)
    this.#activity = { calls: 0, calledAt: now, deliveredAt: now }
  }

  /** Why it ends. Undefined while the function is running. */
  get cause(): RunOutcome['cause'] | undefined {
    return this.#phase.outcome?.cause
  }

  /** Whether the bus is stopping, or the dispatch was aborted or halted. An error then says nothing about its step. */
  get isInterrupted(): boolean {
    return this.signal.aborted || this.#options.context.stopping.aborted
  }

  /** The step whose work has started last, among those that are running. */
  get runningStep(): string | undefined {
    return [...this.#running].findLast(({ kind, isReplay }) => kind === 'step' && !isReplay)?.name
  }

  /** Calls the function, and returns or throws what the processor gets. */
  async handle(handle: () => unknown): Promise<unknown> {
    this.#options.onBusy(false)
    this.#plan()
    void this.#callFunction(handle)
    const { end } = await this.#over.promise
    for (const signal of this.#signals) signal.removeEventListener('abort', this.#plan)
    return end.outcome()
  }

  /** Runs an action once the function has got all outcomes that are known. A later call replaces it. */
  afterReplay(action: () => void): void {
    this.#afterReplay = action
    this.#plan()
  }

  /** Aborts the calls without `mustFinish`, now and later. Each wait first looks for an event that came before that time. */
  cancel(at: number): void {
    if (this.#cancellation.controller.signal.aborted || isOver(this.#phase)) return
    this.#cancellation.at = at
    this.#cancellation.controller.abort()
    for (const wait of [...this.#waiting])
      if (wait.polls === true && isOpen(this.#phase)) this.#resume(wait, false)
    this.#plan()
  }

  /** Runs the work of a call, unless the run is ending. */
  start<T>(terms: CallTerms, work: (call: Call) => Promise<StepOutcome<T>>): Promise<T> {
    const { signal, stopping } = this.#options.context
    this.#noteCall({ type: 'called' })
    this.#replay.noteCall(terms.name)
    if (signal.aborted) this.#interrupt(RunEnd.failed(signal.reason))
    if (this.isInterrupted && !terms.isReplay) this.#interrupt(RunEnd.postponed(0))
    const result = Promise.withResolvers<T>()
    const call = this.#callOf(terms, result.promise)
    const finish = (outcome: StepOutcome<T>): void => {
      this.outcomes.add(call, outcome, result)
      this.#leave(call)
    }
    const interrupt = (error: unknown): void => {
      // A stop has kept the error from the function, so it must not use an attempt either.
      const end = RunEnd.failed(stopping.aborted && !(error instanceof RunEnd) ? stopping.reason : error)
      this.outcomes.noteError(call, end)
      this.failedStep ??= call.name
      this.#interrupt(end)
      this.#leave(call)
    }
    if (isOpen(this.#phase)) {
      if (terms.signal !== undefined) this.#signals.add(terms.signal)
      terms.signal?.addEventListener('abort', this.#plan)
      this.#enter(call)
      work(call).then(finish, interrupt)
    } else this.#plan()
    return call.promise as Promise<T>
  }

  /** Holds a call without a stored outcome until the replay is over. Returns a promise only then. */
  holdForReplay(call: Call): Promise<void> | undefined {
    if (!this.#replay.isActive) return undefined
    this.#leave(call)
    return new Promise((resolve) => {
      this.#replay.hold(call, () => {
        this.#enter(call)
        resolve()
      })
    })
  }

  async #callFunction(handle: () => unknown): Promise<void> {
    let outcome: RunOutcome
    let lingers = this.#options.isConcurrent
    try {
      const returned = await handle()
      const end = new RunEnd(() => {
        // A missing `await` must not drop the effect of a step.
        for (const error of this.outcomes.unawaitedErrors()) return RunEnd.failed(error).outcome()
        return returned
      })
      outcome = { end, cause: isRetryOrReject(returned) ? 'failed' : 'succeeded' }
      if (isRetryOrReject(returned) && returned.kind === 'retry') lingers = false
    } catch (error) {
      this.failedStep ??= this.outcomes.callOf(error)
      outcome = { end: RunEnd.failed(error), cause: 'failed' }
    }
    this.outcomes.noteEndOfFunction()
    this.#noteCall({ type: 'functionEnded', outcome, lingers })
    this.#plan()
  }

  #callOf(terms: CallTerms, result: Promise<unknown>): Call {
    const { kind, isReplay, mustFinish, signal } = terms
    const promise = new CallPromise((resolve) => {
      resolve(result)
    })
    // The function may await it after another call, or not in this run.
    promise.markHandled()
    const waitFor = (wait: Wait): Promise<boolean> =>
      new Promise((resolve, reject) => {
        call.isReplay = false
        promise.onAwait = this.#plan
        this.#waiting.add({ ...wait, call, resolve, reject, since: this.#options.clock.now() })
        this.#leave(call)
      })
    const call: Call = {
      ...terms,
      isDropped: this.#phase.name === 'lingering' && !(kind === 'step' || isReplay || mustFinish === true),
      abortedBy: [
        ...(signal ? [signal] : []),
        ...(mustFinish === true ? [] : [this.#cancellation.controller.signal]),
      ],
      promise,
      waitFor,
    }
    return call
  }

  #dispatch(event: RunEvent): void {
    this.#phase = nextPhase(this.#phase, event)
    if (isOver(this.#phase) && this.#phase.outcome) this.#over.resolve(this.#phase.outcome)
  }

  #interrupt(end: RunEnd): void {
    this.#dispatch({ type: 'interrupted', end })
  }

  /** The function has made a call, or has ended. */
  #noteCall(event: RunEvent): void {
    const { calls, calledAt } = this.#activity
    const now = this.#options.clock.now()
    if (this.#phase.name === 'suspended') this.#options.onLate({ calls, forMs: 1000 + 2 * (now - calledAt) })
    Object.assign(this.#activity, { calls: calls + 1, calledAt: now })
    this.#dispatch(event)
  }

  #enter(call: Call): void {
    if (this.#running.add(call).size === 1) this.#options.onBusy(true)
  }

  #leave(call: Call): void {
    this.#running.delete(call)
    this.outcomes.forget(call.name)
    if (this.#running.size === 0) this.#options.onBusy(false)
    this.#plan()
  }

  /** Takes a turn soon. In the meantime, the function reaches its next calls. */
  readonly #plan = (): void => {
    if (this.#isPlanned) return
    this.#isPlanned = true
    onNextTurn(() => {
      this.#isPlanned = false
      this.#timer?.cancel()
      this.#takeTurn()
    })
  }

  /** Does the first thing that applies: deliver an outcome, start the calls that the replay has held, or serve a wait. */
  #takeTurn(): void {
    const running = [...this.#running]
    if (running.some(({ isReplay }) => isReplay) || this.#awaitsStoredCall()) return
    if (isOpen(this.#phase) && this.outcomes.hasUndelivered) {
      if (!this.outcomes.deliverNext()) return
      this.#activity.deliveredAt = this.#options.clock.now()
      this.#plan()
      return
    }
    this.#afterReplay?.()
    this.#afterReplay = undefined
    if (isOver(this.#phase)) return
    if (this.#endReplay()) this.#plan()
    // The other calls only use the store, and may find an earlier event there.
    else if (running.every(({ kind }) => kind === 'step') && !this.#serveAbort()) this.#serveWaits()
  }

  /** With `onChange: 'wait'`, nothing goes on while a stored step is not called. The function may only be awaiting something else. */
  #awaitsStoredCall(): boolean {
    const { clock, changes, grace } = this.#options
    const change = isOpen(this.#phase) && changes.hold ? this.#replay.findChange() : undefined
    if (change === undefined || changes.hold === undefined) return false
    // A fault of the function's own is retried. The error of a call would end the job for good, without the steps of other branches.
    if (this.cause === 'failed' && this.failedStep === undefined) {
      this.#dispatch({ type: 'branchesStopped' })
      return false
    }
    if (this.cause === undefined && this.#replay.held.length === 0 && !this.outcomes.hasUndelivered)
      return true
    const { calledAt, deliveredAt } = this.#activity
    const leftMs = Math.max(calledAt, deliveredAt) + (grace?.forMs ?? changeGraceMs) - clock.now()
    if (leftMs > 0) this.#timer = clock.schedule(leftMs, this.#plan)
    else if (this.#running.size === 0) this.#dispatch({ type: 'waiting', end: changes.hold(change) })
    return true
  }

  /** Starts the calls that the replay has held. Returns whether there were any. */
  #endReplay(): boolean {
    const { held } = this.#replay
    if (held.length > 0 && this.#options.context.stopping.aborted) this.#interrupt(RunEnd.postponed(0))
    const refusal = held.length > 0 && isOpen(this.#phase) ? this.#replay.refusal() : undefined
    if (refusal !== undefined) this.#interrupt(refusal)
    if (!isOpen(this.#phase)) return false
    const change =
      held.some(({ isNew }) => isNew) || this.cause === 'succeeded' ? this.#replay.findChange() : undefined
    if (change !== undefined) {
      this.#options.changes.warn(change)
      this.#replay.acceptChange()
    }
    return this.#replay.release()
  }

  /** Ends one wait of an aborted call, also after the function has ended. Returns whether there was one. */
  #serveAbort(): boolean {
    if (this.isInterrupted || !isOpen(this.#phase)) return false
    const next = nextAborted(this.#waiting, this.#running, this.#cancellation.at)
    if (next !== undefined) this.#resume(next.wait, next.error ?? false)
    return next !== undefined
  }

  /** Continues the first wait that is due, or else ends the run if nothing is left to do. */
  #serveWaits(): void {
    const { clock, isConcurrent, grace } = this.#options
    const { name: phase } = this.#phase
    const now = clock.now()
    const waits = isOpen(this.#phase)
      ? pendingWaits(this.#waiting, this.#cancellation.at, phase === 'lingering')
      : []
    const [first] = waits
    const hasGrace =
      grace !== undefined && this.#activity.calls <= grace.calls && phase === 'running' && !this.isInterrupted
    const graceMs = hasGrace ? this.#activity.calledAt + grace.forMs - now : 0
    const staysAlive = this.#running.size > 0 || graceMs > 0
    const isDue = first !== undefined && this.#dueAtOf(first) <= (isConcurrent ? now : first.since)
    if (isDue && !this.isInterrupted && (staysAlive || first.yields !== true)) {
      if (isConcurrent) keepHeadStart(first, waits, now)
      this.#resume(first, true)
    } else if (staysAlive) this.#watch(isConcurrent && !this.isInterrupted ? waits : [], graceMs)
    else if (phase !== 'running' || [...this.#waiting].some(({ call }) => call.promise.isAwaited))
      this.#end(waits)
  }

  /** Ends a run in which no step is running. */
  #end(waits: readonly Waiting[]): void {
    const calls = [...this.#waiting].map(({ call }) => call)
    const [first] = waits
    this.waitingSteps = waits.map(({ call }) => call.name)
    // A stop stores no rejection, so it leaves that to the next run.
    if (this.isInterrupted && calls.some(isAborted))
      this.#dispatch({ type: 'waiting', end: RunEnd.postponed(0) })
    else if (first !== undefined)
      this.#dispatch({ type: 'waiting', end: RunEnd.postponed(first.dueAt - this.#options.clock.now()) })
    else if (this.#phase.name === 'lingering') {
      this.droppedRetry = [...this.#waiting].find(
        ({ call, isRetry }) => isRetry === true && call.mustFinish === false,
      )?.call.name
      this.droppedStep = calls.find(
        ({ kind, isDropped, mustFinish }) => (kind !== 'sleep' || isDropped) && mustFinish === undefined,
      )?.name
    }
    this.#dispatch({ type: 'idle' })
  }

  /** Polls, or sets a timer for the next thing to do. */
  #watch(waits: readonly Waiting[], graceMs: number): void {
    const { clock } = this.#options
    const now = clock.now()
    const polling = waits.filter(({ polls }) => polls)
    const pollAt = nextPollAt(polling)
    const delayMs = Math.min(
      pollAt - now,
      (waits[0] ? this.#dueAtOf(waits[0]) : Infinity) - now,
      graceMs > 0 ? graceMs : Infinity,
    )
    if (pollAt <= now) for (const wait of polling) this.#resume(wait, false)
    // It is short, so that a step which hangs through a stop leaves no timer behind.
    else if (delayMs < Infinity) this.#timer = clock.schedule(Math.min(delayMs, 1000), this.#plan)
  }

  #dueAtOf({ dueAt, laterDueAt = dueAt }: Waiting): number {
    return this.#running.size > 0 ? laterDueAt : dueAt
  }

  /** Continues a call with whether its wait is due, or with its abort. */
  #resume(wait: Waiting, answer: boolean | Aborted): void {
    this.#waiting.delete(wait)
    this.#enter(wait.call)
    if (typeof answer === 'boolean') wait.resolve(answer)
    else wait.reject(answer)
    this.#plan()
  }
}
