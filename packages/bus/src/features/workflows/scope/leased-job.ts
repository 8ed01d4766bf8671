import {
  postpone,
  type HandlerContext,
  type MessageBusContext,
  type MessageContract,
  type MessageSender,
} from '@litebus/core'
import type {
  CurrentStep,
  JobRecord,
  Lease,
  SignalRecord,
  StepRecord,
  WorkflowTerms,
} from '@litebus/core/adapter'
import type { StepAttempts, StepHost } from '@litebus/core/internal'
import type { Cipher } from '@litebus/processing/internal'
import type { BusPlan } from '../../../plan/plan.ts'
import type { RunStore } from '../../../plan/storage.ts'
import type { LocalJobs } from '../../local-jobs.ts'
import type { GroupLimits } from '../../step-limiter.ts'
import { RunEnd } from '../engine/run-end.ts'
import { decryptSteps, type Job } from '../log/open-job.ts'
import { cancellationRuleOf, type Cancellations } from './cancellations.ts'
import type { ChangeReports } from './change-reports.ts'
import type { Obstacles } from './obstacles.ts'
import { keyRuleOf } from './ordering-key.ts'
import type { StepTelemetry } from './step-telemetry.ts'
import { holdingInOrder } from './timeout-order.ts'

/** The access to jobs that a workflow needs for its child jobs. `features/jobs/jobs.ts` implements it. */
export interface ChildJobs {
  /** @throws ArgumentError if the contract is not a job of this service. */
  expectJob(contract: MessageContract<unknown>): void
  read(ids: readonly string[]): Promise<ReadonlyMap<string, JobRecord | undefined>>
  /** Resolves with whether this process has ended these jobs within a moment. Undefined if it cannot run them. */
  awaitEnds(contractName: string, ids: readonly string[], signal: AbortSignal): Promise<boolean> | undefined
  readonly local: Pick<LocalJobs, 'tell' | 'listen'>
  statusOf(
    contract: MessageContract<unknown>,
    record: JobRecord | undefined,
  ): Promise<{ readonly state: string }>
}

/** What the other features of a bus give to its workflows. `runtime.ts` connects them. */
export interface OtherFeatures<TTransaction> {
  readonly jobs: ChildJobs
  readonly groupLimits: GroupLimits
  /** The scheduler's watch over timeouts; see the methods of {@link LeasedJob} with these names. */
  readonly holdsTimeout: (id: string, dueAt: number) => Promise<boolean>
  readonly holdsSleeps: boolean
  readonly recordSender: (id: string, isOpen: boolean) => void
  /** Creates the send methods of a context. */
  readonly methodsOf: (from: HandlerContext<TTransaction>) => MessageSender<TTransaction>
}

/** What all runs of a bus share. */
export interface BusScope<TTransaction> extends OtherFeatures<TTransaction> {
  readonly plan: BusPlan<TTransaction>
  readonly cipher: Cipher
  readonly changes: ChangeReports
  readonly cancellations: Cancellations
  readonly telemetryOf: (context: HandlerContext) => StepTelemetry
}

/** The leased message for which a workflow is about to run. */
export interface Leased<TTransaction> {
  readonly store: RunStore<TTransaction>
  readonly lease: Lease
  readonly group: string
  readonly worker: StepHost & { readonly attempts: StepAttempts }
  readonly context: MessageBusContext<TTransaction>
  readonly obstacles: Obstacles<TTransaction>
  /** Aborts if the job is a child that its parent has cancelled. */
  readonly halted: AbortSignal
}

/** Ends the job as cancelled, and returns the result for the processor. */
export async function endAsCancelled<TTransaction>({
  store,
  lease,
  obstacles,
}: Leased<TTransaction>): Promise<unknown> {
  await obstacles.reach(store.workflows.lifetime.endAsCancelled(lease))
  // The row has ended, so the store ignores this postponement. It is returned only because the processor needs a
  // result, and must not record a success or a failure.
  return postpone({ afterMs: 0 })
}

/**
 * What one run reads and changes of its job in the store, apart from the steps. If the store fails, a method ends the run
 * through `Obstacles.reach`, unless its comment says otherwise.
 */
export class LeasedJob<TTransaction> {
  readonly #bus: BusScope<TTransaction>
  readonly #leased: Leased<TTransaction>
  readonly #terms: WorkflowTerms
  readonly #mayBeCancelled: boolean
  readonly #holdsTimeout: (dueAt: number) => Promise<boolean>
  readonly #reach: Obstacles<TTransaction>['reach']
  readonly #workflows: RunStore<TTransaction>['workflows']
  /** Id of the message's inbox row. */
  readonly id: string
  /** See `keyRuleOf`. */
  readonly keyRule: WorkflowTerms['onWait'] | 'unchosen'
  /** Whether `holdsTimeout` also applies to sleeps, because a message in the backlog could cancel the job. */
  readonly holdsSleeps: boolean

  constructor(bus: BusScope<TTransaction>, leased: Leased<TTransaction>, job: Job, terms: WorkflowTerms) {
    const { context, lease, store, obstacles } = leased
    const onCancel = cancellationRuleOf(job, terms)
    this.#bus = bus
    this.#leased = leased
    this.#terms = terms
    this.#reach = obstacles.reach
    this.#workflows = store.workflows
    // A job without a rule is cancelled only by its parent, so one without a cause needs no check before each call.
    this.#mayBeCancelled =
      job.cancelledAt === undefined &&
      (onCancel === undefined ? context.causationId !== undefined : onCancel === 'throw')
    this.#holdsTimeout = holdingInOrder((dueAt) => bus.holdsTimeout(lease.id, dueAt), bus.plan.options.clock)
    this.id = lease.id
    this.keyRule = keyRuleOf(terms, context.orderingKey, job.isKeyReleased)
    this.holdsSleeps = bus.holdsSleeps && onCancel !== undefined && job.cancelledAt === undefined
  }

  /**
   * Reads whether the job has been cancelled, and if so tells the run. The store is asked only if a
   * cancellation would not end the job's lease.
   */
  checkCancellation(): Promise<void> | undefined {
    if (!this.#mayBeCancelled) return undefined
    return this.#reach(this.#bus.cancellations.check(this.id)).then(() => {
      if (this.#leased.halted.aborted) throw RunEnd.postponed(0)
    })
  }

  /** Ends the job as cancelled, and returns the result for the processor. */
  endAsCancelled(): Promise<unknown> {
    return endAsCancelled(this.#leased)
  }

  /**
   * Returns true if the job must keep waiting although its timeout was due at `dueAt`. That happens after
   * an outage, while the backlog may still contain the awaited child, or the message whose handler sends the
   * awaited signal or cancels the job.
   */
  holdsTimeout(dueAt: number): Promise<boolean> {
    return this.#reach(this.#holdsTimeout(dueAt))
  }

  /** With `onWait: 'releaseKey'`, lets the later messages of the job's ordering key run. */
  async releaseKey(): Promise<void> {
    const { context, lease } = this.#leased
    if (this.#terms.onWait === 'releaseKey' && context.orderingKey !== undefined)
      await this.#reach(this.#workflows.lifetime.releaseKey(lease))
  }

  /** Records for operators at which step the job is running, waiting or has failed. It rejects with the error of the store. */
  setCurrent(step: CurrentStep | undefined): Promise<void> {
    return this.#leased.store.setCurrent(this.#leased.lease, step)
  }

  /** Marks the failures of these steps as permanent, so that a redrive does not retry them. */
  keepFailures(steps: readonly string[]): Promise<void> {
    return this.#reach(this.#workflows.keepFailures(this.id, steps))
  }

  /**
   * Makes the store forget the given calls of `schedule` and `cancel`, so that repeating them takes effect. Normally
   * the store remembers each such call by its id, and ignores a repeat.
   */
  forgetTimerCalls(ids: readonly string[]): Promise<void> {
    return this.#reach(this.#bus.plan.storage.forgetTimerCalls(ids))
  }

  /** Reads and decrypts the steps of another inbox row. */
  stepsOf(id: string): Promise<readonly StepRecord[]> {
    return this.#reach(this.#leased.store.read(id).then((steps) => decryptSteps(steps, this.#bus.cipher)))
  }

  /** Reads and decrypts the oldest signal with one of these names that no call has received. */
  async readSignal(names: readonly string[]): Promise<SignalRecord | undefined> {
    const [signal] = await this.#reach(this.#workflows.readSignals(this.id, { names, limit: 1 }))
    return (
      signal && {
        ...signal,
        value: await this.#reach(this.#bus.cipher.decryptText('step', signal.value, 'brief')),
      }
    )
  }

  /**
   * Makes the job refuse further signals with these names. If an open transaction is sending a signal to the job,
   * this returns false, and the caller has to try again later.
   */
  closeSignals(step: string, names: readonly string[]): Promise<boolean> {
    return this.#reach(this.#workflows.closeSignals(this.#leased.lease, step, names))
  }

  /** Whether an uncommitted transaction is sending a signal to the job. */
  hasSender(): Promise<boolean> {
    return this.#reach(this.#workflows.hasSender(this.id))
  }

  /** Records for operators whether a `receive` of the job still waits for such a transaction. */
  recordSender(isOpen: boolean): void {
    this.#bus.recordSender(this.id, isOpen)
  }

  /** Asks the store to wake the job when one of these children ends. Returns whether all of them will. */
  watchChildren(ids: readonly string[]): Promise<boolean> {
    return this.#reach(this.#workflows.watchChildren(this.id, ids))
  }

  /** The stored size of the results of these children, and when the last of them has ended. */
  measureChildren(ids: readonly string[]): Promise<{ readonly bytes: number; readonly endedAt: number }> {
    return this.#reach(this.#workflows.measureChildren(ids))
  }

  /** Decrypts the result of a child. */
  decryptResult(result: string): Promise<string> {
    return this.#reach(this.#bus.cipher.decryptText('result', result, 'brief'))
  }

  /**
   * Cancels the unfinished children of one step or, without `step`, of all steps. If `waits` is true, a running child
   * is told to stop, but counts as unfinished until its current attempt has ended, so that the parent can wait for
   * it. Otherwise the store does not wait for that attempt.
   */
  async cancelChildren(step?: string, options?: { readonly waits: boolean }): Promise<void> {
    await this.#reach(this.#workflows.cancelChildren(this.id, step, options))
    await this.#bus.cancellations.checkAll()
  }
}
