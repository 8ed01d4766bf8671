/*
 * Assembles the parts that the calls of one run share. `steps.ts` uses them to call the workflow's function.
 */
import {
  postpone,
  type HandlerContext,
  type HandlerReturn,
  type MessageBusContext,
  type MessageSender,
} from '@litebus/core'
import type { Lease } from '@litebus/core/adapter'
import {
  executionOf,
  identityOfStep,
  startExecution,
  type StepAttempts,
  type StepHost,
} from '@litebus/core/internal'
import { knownErrorsOf } from '../../../errors/error-classes.ts'
import type { BusPlan } from '../../../plan/plan.ts'
import type { RunStore } from '../../../plan/storage.ts'
import { inStep } from '../../../send/step-sends.ts'
import { valueLimits } from '../../job-values.ts'
import type { GroupLimits } from '../../step-limiter.ts'
import { cancellationRuleOf, createCancellations } from './cancellations.ts'
import type { ChangeReports } from './change-reports.ts'
import type { Obstacles } from './obstacles.ts'
import { expectedSteps } from '../log/expected-steps.ts'
import { decryptSteps, type Job } from '../log/open-job.ts'
import type { OutsideWatch } from './outside-steps.ts'
import { keyRuleOf } from './ordering-key.ts'
import { holdingInOrder } from './timeout-order.ts'
import { closeSends, limitSends } from './reruns.ts'
import { RunEnd } from '../engine/run-end.ts'
import type { RunParts } from '../calls/step-rules.ts'
import type { WorkflowCall } from '../definition/with-steps.ts'
import { WorkflowRun } from '../engine/run.ts'
import { StepLog } from '../log/step-log.ts'
import { StepLimits } from './step-limits.ts'
import { createStepTelemetry } from './step-telemetry.ts'
import type { StepContext } from '../definition/types.ts'

/** The leased message for which a workflow is about to run. */
export interface Leased<TTransaction> {
  readonly store: RunStore<TTransaction>
  readonly lease: Lease
  readonly group: string
  readonly host: StepHost
  readonly attempts: StepAttempts
  readonly context: MessageBusContext<TTransaction>
  readonly obstacles: Obstacles
  /** Aborts if the job is a child that its parent has cancelled. */
  readonly halted: AbortSignal
}

/** What watches the run of a workflow. */
interface Observers {
  readonly outside: OutsideWatch
  /** Collects the calls of a repaired job for `pathAfterRun`. */
  readonly calls: Map<string, string | undefined> | undefined
}

/** What all runs of a bus share. */
interface BusParts<TTransaction> extends Pick<
  RunParts<TTransaction>,
  'jobs' | 'holdsTimeout' | 'holdsSleeps' | 'recordSender' | 'cipher'
> {
  readonly groupLimits: GroupLimits
  readonly changes: ChangeReports
  readonly cancellations: ReturnType<typeof createCancellations>
  /** Creates the send methods of a context. */
  readonly methodsOf: (from: HandlerContext<TTransaction>) => MessageSender<TTransaction>
}

export function createPartsOf<TTransaction>(
  plan: BusPlan<TTransaction>,
  {
    jobs,
    holdsTimeout,
    holdsSleeps,
    recordSender,
    cipher,
    groupLimits,
    changes,
    cancellations,
    methodsOf,
  }: BusParts<TTransaction>,
): (
  leased: Leased<TTransaction>,
  job: Job,
  workflow: WorkflowCall<TTransaction>,
  observers: Observers,
) => RunParts<TTransaction> {
  const { storage, options, transactions } = plan
  const { clock } = options
  const { report, withdraw } = changes
  const limits = valueLimits(options)
  const telemetryOf = createStepTelemetry(options.telemetry)

  return function partsOf(
    { store, lease, group, host, attempts, context, obstacles, halted }: Leased<TTransaction>,
    job: Job,
    { open, hasBusSends = false, errors, terms }: WorkflowCall<TTransaction>,
    { outside, calls }: Observers,
  ): RunParts<TTransaction> {
    const { unavailable, grace, onLate, reach } = obstacles
    const { workflows } = store
    const run = new WorkflowRun({
      clock,
      context,
      halted,
      grace,
      onLate,
      hasSteps: job.steps.some(({ kind }) => kind !== 'correction'),
      changes: {
        steps: expectedSteps(job),
        warn: obstacles.warnOfChange,
        report: report.bind(undefined, context.contract.name, lease.id),
        onCall(step, follows) {
          withdraw(context.contract.name, lease.id, step)
          if (calls?.has(step) === false) calls.set(step, follows)
        },
        hold: terms.onChange === 'warn' ? undefined : obstacles.holdChanged,
      },
      onBusy(isBusy) {
        attempts.setTimed(!isBusy)
        outside.onBusy(isBusy)
      },
    })
    const log = new StepLog(
      {
        store,
        lease,
        clock,
        group,
        context,
        key: job.key,
        open,
        unavailable,
        hasCondition: obstacles.hasCondition,
        lendsTransactions: storage.lendsTransactions,
        warn: obstacles.warn,
        // A message with a step of this writer can be leased only by handlers with the option `acceptsSteps`.
        writer: 'workflow',
        maxBytes: limits.total,
        onOutcome: run.outcomes.expect.bind(run.outcomes),
        onFinished: () => {
          attempts.restart()
        },
      },
      job.steps,
    )
    // A job without a rule is cancelled only by its parent, so one without a cause needs no check before each call.
    const onCancel = cancellationRuleOf(job, terms)
    const mayBeCancelled =
      job.cancelledAt === undefined &&
      (onCancel === undefined ? context.causationId !== undefined : onCancel === 'throw')
    const parts: RunParts<TTransaction> = {
      id: lease.id,
      context,
      run,
      log,
      clock,
      jobs,
      limits: new StepLimits({
        limits: groupLimits,
        lease,
        group,
        message: executionOf(context).message ?? {},
        clock,
        reach,
        isInterrupted: () => run.isInterrupted,
      }),
      holdsTimeout: holdingInOrder(holdsTimeout, clock),
      holdsSleeps: holdsSleeps && onCancel !== undefined && job.cancelledAt === undefined,
      recordSender,
      cipher,
      host,
      attempts,
      errors: knownErrorsOf(errors, attempts.finalErrors),
      ...obstacles,
      telemetry: telemetryOf(context),
      workflows,
      closeSignals: (step, names) => reach(workflows.closeSignals(lease, step, names)),
      async releaseKey() {
        if (terms.onWait === 'releaseKey' && context.orderingKey !== undefined)
          await reach(workflows.lifetime.releaseKey(lease))
      },
      keyRule: keyRuleOf(terms, context.orderingKey, job.isKeyReleased),
      endAsCancelled: () => endAsCancelled({ store, lease, obstacles }),
      setCurrent: (step) => store.setCurrent(lease, step),
      forgetTimerCalls: storage.forgetTimerCalls,
      checkCancellation: () =>
        mayBeCancelled
          ? reach(cancellations.check(lease.id)).then(() => {
              if (halted.aborted) throw RunEnd.postponed(0)
            })
          : undefined,
      async cancelChildren(step, terms) {
        await reach(workflows.cancelChildren(lease.id, step, terms))
        await cancellations.checkAll()
      },
      stepsOf: async (id) => decryptSteps(await store.read(id), cipher),
      maxValueBytes: limits.each,
      contextOf: (name, transaction) => {
        const repeated = log.repeated.get(name)
        const step = stepContextOf(
          { ...context, signal: run.signal },
          identityOfStep(context, name, repeated?.renewedBy ?? log.corrections),
          transaction,
        )
        limitSends(parts, name, step)
        return step
      },
      enter(kind, step, work) {
        Object.assign(step, methodsOf(step))
        const frame = {
          bus: transactions,
          handler: context,
          context: step,
          sendsChildren: kind === 'children',
          hasBusSends,
        }
        return inStep(
          frame,
          () =>
            transactions.runHandler(plan, step.transaction, () => work(step) as HandlerReturn) as ReturnType<
              typeof work
            >,
        ).finally(() => {
          closeSends(parts, step)
        })
      },
    }
    return parts
  }
}

export async function endAsCancelled<TTransaction>({
  store,
  lease,
  obstacles,
}: Pick<Leased<TTransaction>, 'store' | 'lease' | 'obstacles'>): Promise<unknown> {
  await obstacles.reach(store.workflows.lifetime.endAsCancelled(lease))
  // The row has ended, so the store ignores this postponement. It is returned only because the processor needs a
  // result, and must not record a success or a failure.
  return postpone({ afterMs: 0 })
}

/**
 * Creates the context of a step. The context counts its own sends, so that their ids do not depend on what
 * the handler or other steps have sent.
 */
function stepContextOf<TTransaction>(
  context: MessageBusContext<TTransaction>,
  { handler, stepId }: ReturnType<typeof identityOfStep>,
  transaction: TTransaction | undefined,
): StepContext<TTransaction> {
  const from = { ...context, sent: new Map<string, number>(), handler }
  const { message, key, sagaCause } = executionOf(context)
  startExecution(from, { message, key, sagaCause })
  return {
    ...from,
    ...(transaction !== undefined && { transaction }),
    stepId,
  }
}
