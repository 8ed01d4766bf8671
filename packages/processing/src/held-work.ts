import type { Clock } from '@litebus/core'
import type { Lease, LeasedEnvelope, LeaseGuard } from '@litebus/core/adapter'
import {
  bodyBytes,
  stepHostKey,
  withTimeoutOr,
  type AttemptDecision,
  type FailedAttempt,
  type StepAttempts,
} from '@litebus/core/internal'
import type { DispatchPolicies, DispatchPolicy } from './settle/retry-policy.ts'
import type { DispatchContext, DispatchOutcome } from './dispatcher.ts'

/** What all rows of one processor share. */
export interface WorkTerms {
  readonly clock: Clock
  /** Attempts, backoff and timeout by message. */
  readonly policies: DispatchPolicies
  /** Aborts as soon as a stop is requested. */
  readonly stopping: AbortSignal
  /** Runs the `afterDispatch` hook. */
  readonly completing: (work: HeldWork) => Promise<DispatchOutcome>
  /** Decides on a failed attempt of a step. */
  readonly decideStep: (work: HeldWork, attempt: FailedAttempt) => AttemptDecision
  readonly stepSucceeded: (work: HeldWork, step: string) => void
}

/**
 * How long a handler's completion waits until the success of the previous row of its key is stored. The wait is short,
 * because the handler's transaction is open, and storing that success may need its connection or its locks.
 */
const predecessorWaitMs = 1000

/** How a row has left its processor. */
export type WorkResult = keyof Omit<PassSummary, 'leased' | 'outcomeLost'>

/** What the leases of one batch share. */
interface BatchTerms {
  /** Local expiry, by the monotonic clock. */
  readonly deadline: number
  /** Present if the store may end the leases before they expire. */
  readonly guard: LeaseGuard | undefined
  /** If present, storing the successes of the batch may be deferred until this signal aborts. */
  readonly settleBy: AbortSignal | undefined
}

/**
 * The local state of one row, from lease to settlement. A class, since there is one per message and getters on an
 * object literal would dominate its cost.
 */
export class HeldWork {
  envelope: LeasedEnvelope
  /** The pass (one leased batch) that counts the result of this row. */
  readonly pass: Pass
  /** Local expiry of the lease, by the monotonic clock. */
  deadline: number
  /** Present if the store may end the lease before it expires. */
  readonly guard: LeaseGuard | undefined
  /** If present, storing the success of this row may be deferred until this signal aborts. */
  readonly settleBy: AbortSignal | undefined
  /** Its attempts, backoff and timeout. */
  readonly policy: DispatchPolicy
  /** Size of the body. */
  readonly bytes: number
  /** Current processing stage. */
  stage: 'queued' | 'running' | 'settling' | 'done' = 'queued'
  /** True while the lease counts as expired locally, whether or not another owner has the row. */
  expiredHere = false
  /** True once the store has said that the lease is lost. */
  lostInStore = false
  /**
   * True once the dispatcher starts to complete the message in its own transaction. From then on, only the dispatcher
   * knows whether the message has succeeded.
   */
  isCompleting = false
  /** True if this processor leased the row again while still holding it. */
  leasedAgain = false
  /**
   * True once the row is being released, is scheduled for a retry, or has a newer run. If this processor then leases
   * the message again, that lease starts a new run instead of continuing this one.
   */
  isReturning = false
  /** Monotonic start of the dispatch. */
  startedAt = 0
  /** Monotonic time at which the dispatch is aborted or, if already aborted, abandoned. */
  endsAt = 0
  /** True once the dispatch had used up its execution budget. */
  overdue = false
  /**
   * True if the row was leased because no instance has a handler for it. Its handler's `maxAttempts` is then unknown.
   */
  isUnhandled = false
  /** What its dispatch threw. */
  error: unknown
  /** The index of this row in the array of `HeldLeases`. */
  heldIndex = -1
  /** Size limit of its next batch; lowered after a batch has failed. */
  batchLimit: number = Number.POSITIVE_INFINITY
  /**
   * The previous row of the same ordering key. Set only if that row's success was not yet stored when this row became
   * startable.
   */
  predecessor: HeldWork | undefined
  /** Set when the stage becomes `done`. */
  result: WorkResult | undefined
  #ended: PromiseWithResolvers<void> | undefined
  readonly #terms: WorkTerms
  #context = new WorkContext(this)

  constructor(
    envelope: LeasedEnvelope,
    pass: Pass,
    { deadline, guard, settleBy, terms }: BatchTerms & { readonly terms: WorkTerms },
  ) {
    this.envelope = envelope
    this.pass = pass
    this.deadline = deadline
    this.guard = guard
    this.settleBy = settleBy
    this.bytes = bodyBytes(envelope.message)
    this.policy = terms.policies.of(envelope.message)
    this.#terms = terms
  }

  /**
   * Adopts a newer lease of the same message, after the store ended the previous one. Mutates the lease object, since a
   * dispatcher that completes the message itself already holds a reference to it.
   */
  adoptLease(lease: Lease, deadline: number): void {
    Object.assign(this.envelope.lease, lease)
    this.deadline = deadline
    this.lostInStore = false
    this.expiredHere = this.cancelled
    this.leasedAgain = true
  }

  /**
   * True if lost leases have used up the attempts of this message. The store knows only the highest `maxAttempts` of
   * all handlers, so the processor has to check a handler with a lower limit itself.
   */
  get isExhausted(): boolean {
    const { maxAttempts } = this.policy
    return (
      !this.isUnhandled &&
      this.envelope.attempt > maxAttempts &&
      maxAttempts < this.#terms.policies.mostAttempts
    )
  }

  /** True if losing this lease would make the message a dead letter. */
  get isLastAttempt(): boolean {
    return this.envelope.attempt >= this.policy.maxAttempts
  }

  /**
   * When the outcome of this row may be stored.
   *
   * If the success of the predecessor is not stored, the predecessor runs again after a crash, and this row must then
   * run again after it. So this row's outcome is stored only after the predecessor's, and never if storing that has
   * failed. If the predecessor has lost its lease, the store decides whether to accept this row's outcome.
   */
  get mayStore(): 'now' | 'later' | 'never' {
    if (this.predecessor === undefined) return 'now'
    const { result } = this.predecessor
    if (result === undefined) return 'later'
    return result === 'persistFailed' ? 'never' : 'now'
  }

  /** Resolves when the row is done. */
  get ended(): Promise<void> {
    return this.result === undefined ? (this.#ended ??= Promise.withResolvers()).promise : Promise.resolve()
  }

  /** Records that the row is being returned to the store's queue. */
  markReturning(): void {
    this.stage = 'settling'
    this.isReturning = true
  }

  /** Counts the row as done. */
  end(result: WorkResult): void {
    this.stage = 'done'
    this.result = result
    this.predecessor = undefined
    this.pass.done(result)
    this.#ended?.resolve()
  }

  /** What the dispatcher sees. */
  get context(): DispatchContext {
    return this.#context
  }

  /** True once the dispatch was aborted. */
  get cancelled(): boolean {
    return this.#context.isEnding
  }

  /** Aborts as soon as a stop is requested. */
  get stopping(): AbortSignal {
    return this.#terms.stopping
  }

  /** Whether the lease can be trusted and the dispatch was not aborted. */
  mayBegin(nowMs: number = this.#terms.clock.monotonic()): boolean {
    return !this.cancelled && this.deadline > nowMs && this.guard?.isValid() !== false
  }

  /** Starts the execution budget. Returns false if the lease cannot be trusted or the dispatch was aborted. */
  begin(nowMs: number = this.#terms.clock.monotonic()): boolean {
    if (!this.mayBegin(nowMs)) return false
    this.endsAt = nowMs + this.policy.executionBudgetMs
    return true
  }

  /** Waits for the predecessor and runs the `afterDispatch` hook, before the dispatcher completes the message itself. */
  async completing(): Promise<DispatchOutcome> {
    this.isCompleting = true
    if (this.predecessor !== undefined && this.mayStore === 'later')
      await withTimeoutOr(
        this.predecessor.ended,
        { clock: this.#terms.clock, limitMs: predecessorWaitMs },
        undefined,
      )
    if (this.mayStore !== 'now' || this.stage === 'done') return { kind: 'unavailable', delayMs: 0 }
    return this.#terms.completing(this)
  }

  /** What a workflow needs to give each step its own attempts and timeout. */
  stepAttempts(): StepAttempts {
    const { executionBudgetMs: timeoutMs } = this.policy
    return {
      timeoutMs,
      decide: (attempt) => this.#terms.decideStep(this, attempt),
      succeeded: (step) => {
        this.#terms.stepSucceeded(this, step)
      },
      setTimed: (isTimed) => {
        if (!this.cancelled)
          this.endsAt = isTimed ? this.#terms.clock.monotonic() + timeoutMs : Number.MAX_VALUE
      },
      restart: () => {
        if (this.envelope.attempt > 1) this.envelope = { ...this.envelope, attempt: 1 }
      },
    }
  }

  /** Shares the signals of the first row of its batch, so that aborting any row aborts the batch. */
  join(first: HeldWork): void {
    this.#context = first.#context
  }

  /** Makes the row unstarted again, after its batch was rolled back. */
  reset(): void {
    this.stage = 'queued'
    this.overdue = false
    this.#context = new WorkContext(this)
  }

  /** Aborts the dispatch. */
  abort(): void {
    this.#context.ending.abort()
  }

  /** Abandons the dispatch: aborts both `signal` and `givenUp`. */
  giveUp(): void {
    this.#context.ending.abort()
    this.#context.abandonment.abort()
  }
}

/**
 * The context of one dispatch. It creates its abort signals on first use, because many handlers read neither signal,
 * and a transactional completion reads only one.
 */
class WorkContext implements DispatchContext {
  readonly #work: HeldWork
  #ending: LazySignal | undefined
  #abandonment: LazySignal | undefined

  constructor(work: HeldWork) {
    this.#work = work
  }

  get stopping(): AbortSignal {
    return this.#work.stopping
  }

  begin(): boolean {
    return this.#work.begin()
  }

  completing(): Promise<DispatchOutcome> {
    return this.#work.completing()
  }

  get [stepHostKey](): StepAttempts {
    return this.#work.stepAttempts()
  }

  get isEnding(): boolean {
    return this.#ending?.aborted === true
  }

  get ending(): LazySignal {
    return (this.#ending ??= new LazySignal())
  }

  get abandonment(): LazySignal {
    return (this.#abandonment ??= new LazySignal())
  }

  get signal(): AbortSignal {
    return this.ending.signal
  }

  get givenUp(): AbortSignal {
    return this.abandonment.signal
  }
}

/** The rows of one pass, counted by outcome. A pass is one lease call and the handling of the rows that it returned. */
export interface PassSummary {
  /** Messages leased. */
  readonly leased: number
  /** Completed, or published. */
  readonly succeeded: number
  /** Failed, another attempt is scheduled. */
  readonly failed: number
  /** Dead-lettered, including by the lease call itself. */
  readonly deadLettered: number
  /** Released without using an attempt: stopped, not started, or destination unavailable. */
  readonly released: number
  /** Lease lost; the message is left to its next owner. */
  readonly leaseLost: number
  /** The part of `leaseLost` whose dispatch had already ended, so that an outcome was lost. */
  readonly outcomeLost: number
  /** The outcome could not be persisted; the lease expires and the message is dispatched again. */
  readonly persistFailed: number
  /** Still running when a stop abandoned them; their leases expire. */
  readonly unfinished: number
}

/** The counts of two passes together. */
export function sumOfPasses(first: PassSummary, second: PassSummary): PassSummary {
  const sum = { ...first }
  for (const name of Object.keys(sum) as (keyof PassSummary)[]) sum[name] += second[name]
  return sum
}

/** Counts the outcomes of one leased batch and signals when its last row is done. */
export interface Pass {
  /** Counts so far. */
  readonly counts: { -readonly [K in keyof PassSummary]: PassSummary[K] }
  /** Counts one row as done. */
  done(result: WorkResult): void
  /** Resolves when every row is done. */
  readonly finished: Promise<PassSummary>
}

/** An abort signal that is created on first use, to avoid the cost of one per message. */
class LazySignal {
  #controller: AbortController | undefined
  #aborted = false

  /** True once aborted. */
  get aborted(): boolean {
    return this.#aborted
  }

  get signal(): AbortSignal {
    this.#controller ??= new AbortController()
    if (this.#aborted) this.#controller.abort()
    return this.#controller.signal
  }

  /** Aborts the signal, even if it has not been created yet. */
  abort(): void {
    this.#aborted = true
    this.#controller?.abort()
  }
}
