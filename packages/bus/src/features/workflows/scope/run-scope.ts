import type { Clock, HandlerReturn, MessageBusContext } from '@litebus/core'
import type { StepRecord } from '@litebus/core/adapter'
import { executionOf, identityOfStep, startExecution } from '@litebus/core/internal'
import { knownErrorsOf, type KnownErrors } from '../../../errors/error-classes.ts'
import { inStep } from '../../../send/step-sends.ts'
import { valueLimits } from '../../job-values.ts'
import type { StepContext } from '../definition/types.ts'
import type { WorkflowCall } from '../definition/with-steps.ts'
import { WorkflowRun } from '../engine/run.ts'
import { expectedSteps } from '../log/expected-steps.ts'
import type { Job } from '../log/open-job.ts'
import { StepLog } from '../log/step-log.ts'
import { LeasedJob, type BusScope, type ChildJobs, type Leased } from './leased-job.ts'
import type { Obstacles } from './obstacles.ts'
import type { OutsideWatch } from './outside-steps.ts'
import { closeSends, limitSends } from './reruns.ts'
import { StepLimits } from './step-limits.ts'
import type { StepTelemetry } from './step-telemetry.ts'

/** The application's function for a step. */
export type Work<TTransaction, T = unknown> = (step: StepContext<TTransaction>) => T

/** What watches the run of a workflow. */
interface Observers {
  readonly outside: OutsideWatch
  /** Collects the calls of a repaired job for `pathAfterRun`. */
  readonly calls: Map<string, string | undefined> | undefined
}

/** The objects that all calls of one run share. It also calls the application's function of a step, with a context of its own. */
export class RunScope<TTransaction> {
  readonly #bus: BusScope<TTransaction>
  readonly #hasBusSends: boolean
  readonly context: MessageBusContext<TTransaction>
  readonly clock: Clock
  /** The engine, which orders the calls and ends the run. */
  readonly run: WorkflowRun
  /** The stored steps. */
  readonly log: StepLog<TTransaction>
  /** All else that the store has of the job. */
  readonly job: LeasedJob<TTransaction>
  readonly children: ChildJobs
  readonly limits: StepLimits
  readonly obstacles: Obstacles<TTransaction>
  /** The inbox processor, which decides on retries and timeouts. */
  readonly worker: Leased<TTransaction>['worker']
  readonly telemetry: StepTelemetry
  readonly errors: KnownErrors

  constructor(
    bus: BusScope<TTransaction>,
    leased: Leased<TTransaction>,
    job: Job,
    { open, hasBusSends = false, errors, terms }: WorkflowCall<TTransaction>,
    { outside, calls }: Observers,
  ) {
    const { store, lease, group, worker, context, obstacles, halted } = leased
    const { storage, options } = bus.plan
    const { clock } = options
    const { attempts } = worker
    const run = new WorkflowRun({
      clock,
      context,
      halted,
      grace: obstacles.grace,
      onLate: obstacles.onLate,
      hasSteps: job.steps.some(({ kind }) => kind !== 'correction'),
      changes: {
        steps: expectedSteps(job),
        warn: obstacles.warnOfChange,
        report: bus.changes.report.bind(undefined, context.contract.name, lease.id),
        onCall(step, follows) {
          bus.changes.withdraw(context.contract.name, lease.id, step)
          if (calls?.has(step) === false) calls.set(step, follows)
        },
        hold: terms.onChange === 'warn' ? undefined : obstacles.holdChanged,
      },
      onBusy(isBusy) {
        attempts.setTimed(!isBusy)
        outside.onBusy(isBusy)
      },
    })
    this.log = new StepLog(
      {
        store,
        lease,
        clock,
        group,
        context,
        key: job.key,
        open,
        unavailable: obstacles.unavailable,
        hasCondition: obstacles.hasCondition,
        lendsTransactions: storage.lendsTransactions,
        warn: obstacles.warn,
        maxBytes: valueLimits(options),
        onOutcome: run.outcomes.expect.bind(run.outcomes),
        onFinished: () => {
          attempts.restart()
        },
      },
      job.steps,
    )
    this.limits = new StepLimits({
      limits: bus.groupLimits,
      lease,
      group,
      message: executionOf(context).message ?? {},
      clock,
      reach: obstacles.reach,
      isInterrupted: () => run.isInterrupted,
    })
    this.#bus = bus
    this.#hasBusSends = hasBusSends
    this.context = context
    this.clock = clock
    this.run = run
    this.job = new LeasedJob(bus, leased, job, terms)
    this.children = bus.jobs
    this.obstacles = obstacles
    this.worker = worker
    this.telemetry = bus.telemetryOf(context)
    this.errors = knownErrorsOf(errors, attempts.finalErrors)
  }

  /**
   * Creates the context of a step, which has no send methods until `enter` adds them. The context counts its own sends, so that
   * their ids do not depend on what the handler or other steps have sent.
   */
  contextOf(name: string, transaction?: TTransaction): StepContext<TTransaction> {
    const { context, log, run } = this
    const { handler, stepId } = identityOfStep(
      context,
      name,
      log.repeated.get(name)?.renewedBy ?? log.corrections,
    )
    const step = {
      ...context,
      signal: run.signal,
      sent: new Map<string, number>(),
      handler,
      ...(transaction !== undefined && { transaction }),
      stepId,
    }
    const { message, key, sagaCause } = executionOf(context)
    startExecution(step, { message, key, sagaCause })
    limitSends(this, name, step)
    return step
  }

  /** Adds the send methods to a context from `contextOf`, and calls `work` with that context. */
  enter<T>(
    kind: StepRecord['kind'],
    step: StepContext<TTransaction>,
    work: Work<TTransaction, T>,
  ): Promise<Awaited<T>> {
    const { plan, methodsOf } = this.#bus
    const { transactions } = plan
    Object.assign(step, methodsOf(step))
    const frame = {
      bus: transactions,
      handler: this.context,
      context: step,
      sendsChildren: kind === 'children',
      hasBusSends: this.#hasBusSends,
    }
    const call = (): T =>
      transactions.runHandler(plan, step.transaction, () => work(step) as HandlerReturn) as T
    return inStep(frame, call).finally(() => {
      closeSends(this, step)
    })
  }
}
