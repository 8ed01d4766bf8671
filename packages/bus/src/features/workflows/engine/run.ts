/*
 * The workflow engine: runs the function of a workflow once, from its start until it ends or has to wait.
 *
 * Problem. A workflow can wait for days, and its process can die at any time, but a JavaScript function
 * cannot be saved. So the engine stores the result of each call that the function makes, and later calls the
 * function again from its start. The function must then take the same path as before, even if it has parallel
 * branches that race.
 *
 * Terms.
 * - A run is one execution of the function, under one lease of its message. `run-phase.ts` has its phases.
 * - A call is one use of `step`, `sleep`, `receive`, `run` or `runAll`. A call is running while it does work or uses
 *   the store. It is waiting if it cannot continue until a time is reached, a signal arrives or a child job ends.
 * - The outcome of a call is its value or error. It is stored with a position, which is its rank among the
 *   outcomes of the job. To deliver an outcome is to settle the promise that the function holds.
 * - The replay is the first part of a run, in which the stored outcomes are delivered again. Calls without a
 *   stored outcome are held back until the replay is over.
 * - A turn is one decision of the engine. Between two turns, the function reacts and makes its next calls.
 *
 * Each turn does only the first of these things that applies:
 * 1. Deliver the undelivered outcome with the lowest position.
 * 2. Start the calls that the replay has held back.
 * 3. End one wait whose call was aborted, or else the earliest wait that is due.
 * 4. Keep the run alive while a step is running, for a moment while this process runs its children, or during a grace
 *    period (see below).
 * 5. End the run. If a call still has to wait, the message is postponed until the earliest wait is due, and
 *    the promises of this run never settle.
 *
 * Two rules modify this list. The first postpones overdue waits (item 3), and the second keeps the run alive longer
 * (item 4):
 * - Head start. Suppose that one sleep is due at 10 s and is followed by a step, and that a second sleep is a
 *   deadline at 30 s. After an outage, both are overdue. If both ended at once, the deadline would win, although the
 *   step should have had 20 s. So the first sleep keeps its head start: it ends now, and the second is put off by
 *   those 20 s. This delay is at most a minute, and applies only while a step is running.
 * - Grace period. The engine cannot see what the function awaits outside a step, so it may end the run too early.
 *   Suppose that the function starts a sleep, awaits a `fetch` for 300 ms, and then calls `step('save')`. The engine
 *   sees only the sleep, and ends the run. The late call of `step` reveals the mistake, so the engine makes the
 *   message due again. The next run in this process gets a grace period: at the same point, it stays alive for 1000 ms
 *   plus twice the observed delay, here 1600 ms. That gives the `fetch` time to return.
 *
 * Invariant. An outcome is stored before it is delivered, and every run delivers the outcomes in the order of
 * their positions. An unchanged function therefore takes the same path in each run, and each race has the
 * same winner.
 *
 * Example.
 *
 *     await step('print', print)
 *     await Promise.race([sleep('pickup', 10_000).then(() => step('ship', ship)), sleep('deadline', 30_000)])
 *
 * - At 0 s, the first run executes `print`, and stores and delivers its value. Both sleeps are stored, and
 *   wait. No step is running, so the run ends, and the message is postponed by 10 s.
 * - The service is down until 100 s. The second run delivers the value of `print` without executing it.
 * - Both sleeps are overdue. `pickup` ends first, and `ship` starts. `pickup` had a head start of 20 s, so
 *   `deadline` cannot end before 120 s while `ship` is running.
 * - `ship` ends at 105 s and wins the race. The function returns, and the message is completed.
 */
import type { Clock, HandlerContext } from '@litebus/core'
import type { StepRecord, Timer } from '@litebus/core/adapter'
import { isRetryOrReject, onNextTurn } from '@litebus/core/internal'
import { CallPromise, isAborted, type Call, type CallTerms, type StepOutcome, type Wait } from './call.ts'
import { callingAttempt } from './calling-attempt.ts'
import { Outcomes } from './outcomes.ts'
import { Replay, type Change } from './replay.ts'
import { RunEnd, type Aborted } from './run-end.ts'
import { isOpen, isOver, nextPhase, type Phase, type RunEvent, type RunOutcome } from './run-phase.ts'
import {
  contestedStays,
  keepHeadStart,
  nextAborted,
  nextPollAt,
  pendingWaits,
  type Waiting,
} from './waits.ts'

/**
 * If the workflow's function does not call a step that an earlier run has stored, its code may have changed.
 * The run waits this long for the call before it assumes that the code has changed.
 */
export const changeGraceMs = 1000

/**
 * Extra time for which a run stays alive. A run can be ended while the workflow's function still awaits something
 * outside a step, such as a plain `fetch`. The next run then gets this time, so that the function can get past that
 * `await`.
 */
export interface Grace {
  /**
   * How many calls the function had made when the earlier run was ended. Once the function makes one more call than
   * this, it has got past the `await` outside a step, so the extra time ends.
   */
  readonly calls: number
  readonly forMs: number
}

/** How a run notices that the code of the workflow has changed since the job began, and how it reacts. */
interface ChangeCheck {
  /** The stored steps that the function has to call again. */
  readonly steps: readonly StepRecord[]
  /** Logs a change. The run then continues. */
  readonly warn: (change: Change) => void
  /** Called if a run has continued after a change, and has ended without calling a stored step. */
  readonly report: (change: Change) => void
  /**
   * Called for each call, also after the end of the run. It takes back a report of that step. `follows` names the call
   * whose outcome was delivered last.
   */
  readonly onCall: (step: string, follows: string | undefined) => void
  /**
   * Undefined if the workflow has `onChange: 'warn'`. Returns a `RunEnd` that postpones the job until a deployment
   * brings code that matches the stored steps.
   */
  readonly hold: ((change: Change) => RunEnd) | undefined
}

interface RunOptions {
  readonly clock: Clock
  readonly context: Pick<HandlerContext, 'signal' | 'stopping'>
  /**
   * Aborts if the job is a child that its parent has cancelled. After this signal has aborted, no further
   * call starts, and the running steps are asked to end.
   */
  readonly halted: AbortSignal
  /** Whether earlier runs have stored steps. */
  readonly hasSteps: boolean
  readonly changes: ChangeCheck
  readonly grace: Grace | undefined
  /** Called once if the function continues although its run is over and its message has been postponed. */
  readonly onLate: (grace: Grace) => void
  /**
   * Called with true when a call starts while no other is running, and with false when no call is running any
   * more.
   */
  readonly onBusy: (isBusy: boolean) => void
}

/**
 * One run of a workflow. It ends when no step is running, and the function has either
 * ended or awaits a call that has to wait.
 */
export class WorkflowRun {
  readonly outcomes: Outcomes = new Outcomes()
  /** The abort signal that the function and its steps get in their contexts. */
  readonly signal: AbortSignal
  readonly #options: RunOptions
  readonly #replay: Replay
  readonly #over: PromiseWithResolvers<RunOutcome> = Promise.withResolvers()
  readonly #running = new Set<Call>()
  /** When each call has last begun to run. */
  readonly #runningSince = new WeakMap<Call, number>()
  readonly #waiting = new Set<Waiting>()
  /** The abort signals that the function has passed to its calls. The run listens to them until it ends. */
  readonly #signals = new Set<AbortSignal>()
  readonly #cancellation = { controller: new AbortController(), at: Infinity }
  /**
   * How many calls the function has made, when it made the last call, and when it was last given an outcome.
   */
  readonly #activity: { calls: number; calledAt: number; deliveredAt: number }
  #phase: Phase = { name: 'running' }
  #isTurnScheduled = false
  #timer: Timer | undefined
  #afterReplay: { readonly action: (isRepeat: boolean) => void; isRepeat: boolean } | undefined
  /** Names of the calls that were still waiting when the run ended. */
  waitingSteps: readonly string[] = []
  /**
   * Name of a call that has no option `mustFinish`, and was abandoned in a parallel branch when the workflow's
   * function ended. A warning names the call, and asks the developer to set `mustFinish` to true or false.
   */
  droppedStep: string | undefined
  /**
   * Name of a step with `mustFinish: false` that was waiting for its next attempt when the function ended.
   */
  droppedRetry: string | undefined
  /** Name of the call whose error has ended the run. */
  failedStep: string | undefined

  constructor(options: RunOptions) {
    const now = options.clock.now()
    this.#options = options
    this.signal = AbortSignal.any([options.context.signal, options.halted])
    this.#replay = new Replay(this.outcomes, options.hasSteps, options.changes.steps)
    this.#activity = { calls: 0, calledAt: now, deliveredAt: now }
  }

  /** Why the run ends. Undefined while the function is running. */
  get cause(): RunOutcome['cause'] | undefined {
    return this.#phase.outcome?.cause
  }

  /**
   * Whether the bus is stopping or the signal of the run has aborted. While this is true, an error of a step
   * may result from that interruption, so it does not count as a failure of the step.
   */
  get isInterrupted(): boolean {
    return this.signal.aborted || this.#options.context.stopping.aborted
  }

  /** The running steps, in the order of their starts. */
  get runningSteps(): Pick<StepRecord, 'name' | 'startedAt'>[] {
    return [...this.#running]
      .filter(({ kind, isReplay }) => kind === 'step' && !isReplay)
      .map((call) => ({ name: call.name, startedAt: this.#runningSince.get(call) ?? 0 }))
  }

  /**
   * Calls the workflow's function, and resolves with the handler result for the inbox processor, or rejects with the
   * error that has ended the run.
   */
  async handle(handle: () => unknown): Promise<unknown> {
    this.#options.onBusy(false)
    this.#scheduleTurn()
    void this.#callFunction(handle)
    const { end } = await this.#over.promise
    for (const signal of this.#signals) signal.removeEventListener('abort', this.#scheduleTurn)
    this.#reportSkipped()
    return end.outcome()
  }

  /**
   * Runs `action` once the function has received all outcomes that are known so far. If an earlier action has
   * not run yet, `action` replaces it. `isRepeat` is true if the function has meanwhile made a stored call or
   * received a stored outcome, which shows that an earlier run has got past this point.
   */
  afterReplay(action: (isRepeat: boolean) => void): void {
    this.#afterReplay = { action, isRepeat: false }
    this.#scheduleTurn()
  }

  /**
   * Applies a cancellation of the job that was stored at the time `at`: aborts all current and future calls, except
   * those with `mustFinish: true`. If a call is waiting for a signal or for children, the store is checked once more
   * before the abort. If the signal was sent or the children ended before `at`, the call gets that outcome instead.
   */
  cancel(at: number): void {
    if (this.#cancellation.controller.signal.aborted || isOver(this.#phase)) return
    this.#cancellation.at = at
    this.#cancellation.controller.abort()
    this.poll()
    this.#scheduleTurn()
  }

  /** Lets the calls that wait for a signal or for children check the store now. */
  poll(): void {
    for (const wait of [...this.#waiting])
      if (wait.polls === true && isOpen(this.#phase)) this.#resume(wait, 'poll')
  }

  /**
   * Ends the run from within the code of the function or a step, and throws so that this code does not go on. Calls that a
   * `catch` or `finally` then makes do not start. Does nothing once the run is over.
   */
  refuse(endOf: () => RunEnd): void {
    if (isOver(this.#phase)) return
    const end = endOf()
    const attempt = callingAttempt.getStore()
    if (attempt !== undefined) attempt.refusal = end
    this.#interrupt(end)
    this.#scheduleTurn()
    throw end
  }

  /**
   * Starts the work of a call, and returns the promise that the workflow's function awaits. If the run is ending, the
   * work does not start, and the promise never settles.
   */
  start<T>(terms: CallTerms, work: (call: Call) => Promise<StepOutcome<T>>): Promise<T> {
    const { signal, stopping } = this.#options.context
    this.#noteCall({ type: 'called' })
    this.#replay.noteCall(terms.name)
    if (!terms.isNew) this.#noteRepeat()
    this.#options.changes.onCall(terms.name, this.outcomes.lastDelivered)
    if (isOver(this.#phase)) this.#reportSkipped()
    if (signal.aborted) this.#interrupt(RunEnd.failed(signal.reason))
    if (this.isInterrupted && !terms.isReplay) this.#interrupt(RunEnd.postponed(0))
    const result = Promise.withResolvers<T>()
    const call = this.#callOf(terms, result.promise)
    const finish = (outcome: StepOutcome<T>): void => {
      this.outcomes.add(call, outcome, result)
      this.#markNotRunning(call)
    }
    const interrupt = (error: unknown): void => {
      // While the bus is stopping, a step may fail just because of the stop. So the workflow's function does not get
      // the error. Instead the run ends and throws `stopping.reason`, which the worker treats as an interruption.
      // Throwing `error` would use up an attempt of the message.
      const end = RunEnd.failed(stopping.aborted && !(error instanceof RunEnd) ? stopping.reason : error)
      this.outcomes.noteError(call, end)
      this.failedStep ??= call.name
      this.#interrupt(end)
      this.#markNotRunning(call)
    }
    if (isOpen(this.#phase)) {
      if (terms.signal !== undefined) this.#signals.add(terms.signal)
      terms.signal?.addEventListener('abort', this.#scheduleTurn)
      this.#markRunning(call)
      work(call).then(finish, interrupt)
    } else this.#scheduleTurn()
    return call.promise as Promise<T>
  }

  /**
   * Makes a call wait until the replay is over. The replay is the first part of a run, in which the workflow's
   * function receives the outcomes that earlier runs have stored. Used for calls that have no stored outcome. Returns
   * undefined if the replay is over already.
   */
  holdForReplay(call: Call): Promise<void> | undefined {
    if (!this.#replay.isActive) return undefined
    this.#markNotRunning(call)
    return new Promise((resolve) => {
      this.#replay.hold(call, () => {
        this.#markRunning(call)
        resolve()
      })
    })
  }

  async #callFunction(handle: () => unknown): Promise<void> {
    let outcome: RunOutcome
    let lingers = true
    try {
      const returned = await handle()
      const end = new RunEnd(() => {
        // If a call has failed and the workflow never awaited it, fail the attempt. Otherwise a missing `await` would
        // hide the failure.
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
    this.#scheduleTurn()
  }

  #callOf(terms: CallTerms, result: Promise<unknown>): Call {
    const { kind, isReplay, mustFinish, signal } = terms
    const promise = new CallPromise((resolve) => {
      resolve(result)
    })
    // The function may await this promise only later, or not in this run. Its rejection must not count as
    // unhandled.
    promise.markHandled()
    const waitFor = (wait: Wait): Promise<boolean> =>
      new Promise((resolve, reject) => {
        call.isReplay = false
        promise.onAwait = this.#scheduleTurn
        const waiting = { ...wait, call, resolve, reject, since: this.#options.clock.now() }
        this.#waiting.add(waiting)
        wait.onWait?.(() => {
          const isResumable =
            isOpen(this.#phase) && !this.isInterrupted && this.#waiting.has(waiting) && !isAborted(call)
          if (isResumable) this.#resume(waiting, 'poll')
          return isResumable
        })
        void wait.stay?.then(() => {
          if (isOpen(this.#phase) && this.#waiting.has(waiting)) this.#resume(waiting, 'poll')
        })
        this.#markNotRunning(call)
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

  /**
   * Records that the workflow's function has made a call or has ended.
   *
   * In the phase `suspended`, the run is already over and its message postponed. If the function continues in that
   * phase, it was awaiting something outside a step, and the run has ended too early. `onLate` then tells the next run
   * to stay alive longer at this point, so that it does not miss the call. The extra time is 1000 ms plus twice the
   * gap since the previous call.
   */
  #noteCall(event: RunEvent): void {
    const { calls, calledAt } = this.#activity
    const now = this.#options.clock.now()
    if (this.#phase.name === 'suspended') this.#options.onLate({ calls, forMs: 1000 + 2 * (now - calledAt) })
    Object.assign(this.#activity, { calls: calls + 1, calledAt: now })
    this.#dispatch(event)
  }

  #noteRepeat(): void {
    if (this.#afterReplay !== undefined) this.#afterReplay.isRepeat = true
  }

  #reportSkipped(): void {
    const change = this.#replay.findSkipped()
    if (change !== undefined) this.#options.changes.report(change)
  }

  #markRunning(call: Call): void {
    this.#runningSince.set(call, this.#options.clock.now())
    if (this.#running.add(call).size === 1) this.#options.onBusy(true)
  }

  #markNotRunning(call: Call): void {
    this.#running.delete(call)
    this.outcomes.forget(call.name)
    if (this.#running.size === 0) this.#options.onBusy(false)
    this.#scheduleTurn()
  }

  /**
   * Schedules the next turn, in which the engine makes one decision, such as to deliver an outcome or to end
   * a wait. Until that turn, the function can react to outcomes and make its next calls.
   */
  readonly #scheduleTurn = (): void => {
    if (this.#isTurnScheduled) return
    this.#isTurnScheduled = true
    onNextTurn(() => {
      this.#isTurnScheduled = false
      this.#timer?.cancel()
      this.#takeTurn()
    })
  }

  /**
   * Takes one turn, that is, does the first of these things that applies: delivers an outcome, starts the
   * calls that were held back, ends a wait, or ends the run. The top of this file has the details.
   */
  #takeTurn(): void {
    const running = [...this.#running]
    if (running.some(({ isReplay }) => isReplay) || this.#awaitsStoredCall()) return
    if (isOpen(this.#phase) && this.outcomes.hasUndelivered) {
      const delivered = this.outcomes.deliverNext()
      if (delivered === undefined) return
      if (delivered.isReplay) this.#noteRepeat()
      this.#activity.deliveredAt = this.#options.clock.now()
      this.#scheduleTurn()
      return
    }
    this.#afterReplay?.action(this.#afterReplay.isRepeat)
    this.#afterReplay = undefined
    if (isOver(this.#phase)) return
    if (this.#endReplay()) this.#scheduleTurn()
    // Before a `sleep`, `receive`, `run` or `runAll` starts to wait, it accesses the store, where it may find a signal
    // or a finished child. It counts as running until the store has answered. Meanwhile, resume none of the calls that
    // already wait, because a deadline could beat a signal that arrived in time. Running steps do not delay the
    // waiting calls.
    else if (running.every(({ kind }) => kind === 'step') && !this.#serveAbort()) this.#serveWaits()
  }

  /**
   * Implements `onChange: 'wait'`. In each run, the workflow's function should repeat the calls that earlier runs have
   * stored. Returns true if it should have repeated one by now, but has not. The run then pauses: no new call starts,
   * and no waiting call is resumed.
   *
   * The missing call may mean that the workflow's code has changed, or only that the function is awaiting
   * something outside a step. So the function gets some time to make the call. After that time, the job is postponed
   * until a deployment brings code that matches the stored steps.
   */
  #awaitsStoredCall(): boolean {
    const { clock, changes, grace } = this.#options
    // A limiter may keep the missing call back until another call has settled. Delivering an outcome has no effect.
    if (this.cause === undefined && this.outcomes.hasUndelivered) return false
    const change = isOpen(this.#phase) && changes.hold ? this.#replay.findChange() : undefined
    if (change === undefined || changes.hold === undefined) return false
    // After a redrive, the missing step may have compensated the failure. `#endReplay` then rejects the job.
    if (this.#replay.held.length > 0 && this.#replay.refusal() !== undefined) return false
    // There is a stored step that the workflow's function has not called in this run. If the function has also
    // failed, there are two cases:
    // - The error came from the function's own code. Its parallel branches stop, and the message is retried as usual.
    // - The error came from a call (`failedStep` is set). Passing that error on would end the job for good, and the
    //   missing step would never run. The step may be missing because the code has changed, so the job is postponed
    //   below until matching code is deployed.
    if (this.cause === 'failed' && this.failedStep === undefined) {
      this.#dispatch({ type: 'branchesStopped' })
      return false
    }
    if (this.cause === undefined && this.#replay.held.length === 0) return true
    const { calledAt, deliveredAt } = this.#activity
    const leftMs = Math.max(calledAt, deliveredAt) + (grace?.forMs ?? changeGraceMs) - clock.now()
    if (leftMs > 0) this.#timer = clock.schedule(leftMs, this.#scheduleTurn)
    else if (this.#running.size === 0) this.#dispatch({ type: 'waiting', end: changes.hold(change) })
    return true
  }

  /**
   * Starts the calls that were held back, and returns whether there were any. A run holds back new calls while it
   * hands the workflow's function the stored outcomes of earlier calls.
   */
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
      this.#replay.acceptChange(change)
    }
    return this.#replay.release()
  }

  /**
   * Ends the wait of one aborted call, even if the function has ended. Returns whether it found such a wait.
   */
  #serveAbort(): boolean {
    if (this.isInterrupted || !isOpen(this.#phase)) return false
    const next = nextAborted(this.#waiting, this.#running, this.#cancellation.at)
    if (next !== undefined) this.#resume(next.wait, next.error ?? 'poll')
    return next !== undefined
  }

  /**
   * Resumes the call whose wait is due first. If no wait is due, the run stays alive in three cases: a step is
   * running, a wait has `stay`, or the option `grace` gives the function extra time to finish an `await` outside a step. Otherwise
   * the run ends.
   */
  #serveWaits(): void {
    const { clock, grace } = this.#options
    const { name: phase } = this.#phase
    const now = clock.now()
    const contested = isOpen(this.#phase) && !this.isInterrupted ? contestedStays(this.#waiting) : []
    for (const wait of contested) this.#resume(wait, 'poll')
    if (contested.length > 0) return
    const waits = isOpen(this.#phase)
      ? pendingWaits(this.#waiting, this.#cancellation.at, phase === 'lingering')
      : []
    const [first] = waits
    const hasGrace =
      grace !== undefined && this.#activity.calls <= grace.calls && phase === 'running' && !this.isInterrupted
    const graceMs = hasGrace ? this.#activity.calledAt + grace.forMs - now : 0
    const stays = !this.isInterrupted && waits.some(({ stay }) => stay !== undefined)
    const staysAlive = this.#running.size > 0 || graceMs > 0 || stays
    const isDue = first !== undefined && this.#dueAtOf(first) <= now
    if (isDue && !this.isInterrupted && (staysAlive || first.yields !== true)) {
      keepHeadStart(first, waits, now)
      this.#resume(first, 'due')
    } else if (staysAlive) this.#watchWaits(this.isInterrupted ? [] : waits, graceMs)
    else if (phase !== 'running' || [...this.#waiting].some(({ call }) => call.promise.isAwaited))
      this.#end(waits)
  }

  /** Ends a run in which no step is running. */
  #end(waits: readonly Waiting[]): void {
    const calls = [...this.#waiting].map(({ call }) => call)
    const [first] = waits
    this.waitingSteps = waits.map(({ call }) => call.name)
    // While the run is interrupted, for example by a stop of the bus, `#serveAbort` does nothing, so an aborted call
    // may still be waiting. In that case, postpone the message by 0 ms, so that the next run handles the abort at
    // once.
    if (this.isInterrupted && calls.some(isAborted))
      this.#dispatch({ type: 'waiting', end: RunEnd.postponed(0) })
    else if (waits.some(({ keepsTurn }) => keepsTurn))
      this.#dispatch({ type: 'waiting', end: RunEnd.keepingTurn() })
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

  /**
   * Looks after the waiting calls while the run stays alive. If a poll is due, resumes the calls that wait for
   * a signal or for children, so that they check the store. Otherwise sets a timer for the next poll, the next
   * due wait, or the end of `graceMs`, whichever comes first.
   */
  #watchWaits(waits: readonly Waiting[], graceMs: number): void {
    const { clock } = this.#options
    const now = clock.now()
    const polling = waits.filter(({ polls }) => polls)
    const pollAt = nextPollAt(polling)
    const delayMs = Math.min(
      pollAt - now,
      (waits[0] ? this.#dueAtOf(waits[0]) : Infinity) - now,
      graceMs > 0 ? graceMs : Infinity,
    )
    if (pollAt <= now) for (const wait of polling) this.#resume(wait, 'poll')
    // The timer lasts at most a second. If a step hangs while the bus stops, nothing cancels the timer, and a long
    // timer would keep the Node.js process from exiting.
    else if (delayMs < Infinity) this.#timer = clock.schedule(Math.min(delayMs, 1000), this.#scheduleTurn)
  }

  #dueAtOf({ dueAt, laterDueAt = dueAt }: Waiting): number {
    return this.#running.size > 0 ? laterDueAt : dueAt
  }

  /** Continues a waiting call: because its wait is due, to let it poll, or with the error that aborts it. */
  #resume(wait: Waiting, answer: 'due' | 'poll' | Aborted): void {
    this.#waiting.delete(wait)
    this.#markRunning(wait.call)
    if (typeof answer === 'string') wait.resolve(answer === 'due')
    else wait.reject(answer)
    this.#scheduleTurn()
  }
}
