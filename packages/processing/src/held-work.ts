import type { Clock } from '@litebus/core'
import type { Lease, LeasedEnvelope } from '@litebus/core/adapter'
import type { DispatchContext, DispatchOutcome } from './dispatcher.ts'

/** What all rows of one processor share. */
export interface WorkTerms {
  /** Time. */
  readonly clock: Clock
  /** How long a dispatch may take before it is told to end, in milliseconds. */
  readonly executionBudgetMs: number
  /** Aborts as soon as a stop is asked for. */
  readonly stopping: AbortSignal
  /** Runs the `afterDispatch` hook. */
  readonly completing: (work: HeldWork) => Promise<DispatchOutcome>
}

/**
 * One leased row in this process, from the lease to the last word of the store. A class, since there is one for each
 * message: getters of an object literal cost more than the rest of it.
 */
export class HeldWork {
  /** The row. */
  readonly envelope: LeasedEnvelope
  /** The pass that counts it. */
  readonly pass: Pass
  /** Local expiry of the lease, by the monotonic clock. */
  deadline: number
  /** Where it stands in this process. */
  stage: 'queued' | 'running' | 'settling' | 'done' = 'queued'
  /** True while the lease is over by the clock of this process, whether or not another owner has the row. */
  expiredHere = false
  /** True once the store has said that the lease is lost. */
  lostInStore = false
  /** True once its dispatch completes it by itself: then nobody else can tell what became of it. */
  isCompleting = false
  /** True once the store has given the row to this process again, while it was still here. */
  leasedAgain = false
  /** True once it is on its way back to the queue, released or for a retry: its next lease is new work. */
  isReturning = false
  /** Monotonic start of the dispatch. */
  startedAt = 0
  /** Monotonic time at which a running dispatch is told to end, and once it was told, at which it is given up. */
  endsAt = 0
  /** True once the dispatch had used up its execution budget. */
  overdue = false
  /** Its index among the held rows. */
  place = -1
  readonly #terms: WorkTerms
  readonly #context = new WorkContext(this)

  /** Takes a leased row into this process. */
  constructor(
    envelope: LeasedEnvelope,
    pass: Pass,
    { deadline, terms }: { readonly deadline: number; readonly terms: WorkTerms },
  ) {
    this.envelope = envelope
    this.pass = pass
    this.deadline = deadline
    this.#terms = terms
  }

  /**
   * Goes on under a newer lease of the same row: the store took the first one for over while this process stood still. In the
   * same object, since whoever completes the message by it has it already.
   */
  goOnUnder(lease: Lease, deadline: number): void {
    Object.assign(this.envelope.lease, lease)
    this.deadline = deadline
    this.lostInStore = false
    this.expiredHere = this.cancelled
    this.leasedAgain = true
  }

  /** What the dispatcher sees. */
  get context(): DispatchContext {
    return this.#context
  }

  /** True once the dispatch was told to end. */
  get cancelled(): boolean {
    return this.#context.isEnding
  }

  /** Aborts as soon as a stop is asked for. */
  get stopping(): AbortSignal {
    return this.#terms.stopping
  }

  /** Starts its budget, unless its lease is over or it was told to end. */
  begin(nowMs: number = this.#terms.clock.monotonic()): boolean {
    if (this.cancelled || this.deadline <= nowMs) return false
    this.endsAt = nowMs + this.#terms.executionBudgetMs
    return true
  }

  /** Runs the `afterDispatch` hook before the dispatcher completes the message itself. */
  completing(): Promise<DispatchOutcome> {
    this.isCompleting = true
    return this.#terms.completing(this)
  }

  /** Aborts the dispatch. */
  abort(): void {
    this.#context.ending.abort()
  }

  /** Tells the dispatch that nobody waits for it any longer. */
  giveUp(): void {
    this.#context.ending.abort()
    this.#context.nobodyWaits.abort()
  }
}

/**
 * Its signals are made only when somebody asks for them: handlers that do not, and the store that completes messages
 * in a transaction, which asks for one.
 */
class WorkContext implements DispatchContext {
  readonly #work: HeldWork
  #ending: LazySignal | undefined
  #nobodyWaits: LazySignal | undefined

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

  get isEnding(): boolean {
    return this.#ending?.aborted === true
  }

  get ending(): LazySignal {
    return (this.#ending ??= new LazySignal())
  }

  get nobodyWaits(): LazySignal {
    return (this.#nobodyWaits ??= new LazySignal())
  }

  get signal(): AbortSignal {
    return this.ending.signal
  }

  get givenUp(): AbortSignal {
    return this.nobodyWaits.signal
  }
}

/** All rows held in this process. Rows of one lease call may share a generation. */
export interface HeldLeases {
  /** How many are held. */
  readonly size: number
  /** Adds a row. */
  add(work: HeldWork): void
  /** Removes a row. */
  remove(work: HeldWork): void
  /** All rows, in no particular order. */
  all(): HeldWork[]
}

/**
 * Starts with nothing held. An array in which the last row takes the place of one that goes, and not a set: each table
 * that a set has outgrown points to the next one, and so keeps every message alive until the whole heap is collected.
 */
export function createHeldLeases(): HeldLeases {
  const held: HeldWork[] = []
  return {
    get size() {
      return held.length
    },
    add: (work) => {
      work.place = held.push(work) - 1
    },
    remove: (work) => {
      const last = held.at(-1)
      if (last === undefined || held[work.place] !== work) return
      held[work.place] = last
      last.place = work.place
      held.pop()
    },
    all: () => [...held],
  }
}

/** What one pass did: leased rows and what became of each. */
export interface PassSummary {
  /** Messages leased. */
  readonly leased: number
  /** Completed, or published. */
  readonly succeeded: number
  /** Failed, another attempt is scheduled. */
  readonly failed: number
  /** Parked, those included that the lease call parked. */
  readonly deadLettered: number
  /** Given back with their attempt: stopped, not started, or destination unavailable. */
  readonly released: number
  /** Left to a new owner. */
  readonly leaseLost: number
  /** Those of `leaseLost` whose dispatch had ended, so that its outcome was not stored. */
  readonly outcomeLost: number
  /** Done, but the store could not be told; the lease runs out and the message is dispatched again. */
  readonly persistFailed: number
  /** Still running when a stop gave them up; their leases run out. */
  readonly unfinished: number
}

/** Counts what becomes of the rows of one lease and tells when the last one is done. */
export interface Pass {
  /** Counts so far. */
  readonly counts: { -readonly [K in keyof PassSummary]: PassSummary[K] }
  /** Counts one row as done. */
  done(result: keyof Omit<PassSummary, 'leased' | 'outcomeLost'>): void
  /** Resolves when every row is done. */
  readonly finished: Promise<PassSummary>
}

/** Starts a pass over `leased` rows. */
export function startPass(leased: number, parked: number): Pass {
  const counts = {
    leased,
    succeeded: 0,
    failed: 0,
    deadLettered: parked,
    released: 0,
    leaseLost: 0,
    outcomeLost: 0,
    persistFailed: 0,
    unfinished: 0,
  }
  const { promise, resolve } = Promise.withResolvers<PassSummary>()
  let left = leased
  if (left === 0) resolve(counts)
  return {
    counts,
    finished: promise,
    done(result) {
      counts[result] += 1
      left -= 1
      if (left === 0) resolve(counts)
    },
  }
}

/** An abort signal that is made only when somebody asks for it: one for each message is not free. */
class LazySignal {
  #controller: AbortController | undefined
  #aborted = false

  /** True once aborted. */
  get aborted(): boolean {
    return this.#aborted
  }

  /** The signal. */
  get signal(): AbortSignal {
    this.#controller ??= new AbortController()
    if (this.#aborted) this.#controller.abort()
    return this.#controller.signal
  }

  /** Aborts it, also when nobody has asked for it yet. */
  abort(): void {
    this.#aborted = true
    this.#controller?.abort()
  }
}
