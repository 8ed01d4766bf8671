/*
 * Sets up one run: loads the job, and calls the workflow's function. `run.ts` explains the engine.
 */
import {
  OptionsError,
  InvalidOperationError,
  postpone,
  reject,
  type HandlerContext,
  type HandlerResult,
  type MessageBusContext,
} from '@litebus/core'
import { errorType, defaultGroup, executionOf, onCancelRemedy, withGenerated } from '@litebus/core/internal'
import { cipherOf, workflowTerms } from '@litebus/processing/internal'
import { restoreFaults } from '../../../errors/error-classes.ts'
import type { BusPlan } from '../../../plan/plan.ts'
import { encodeProgress, refuseOutput } from '../../job-values.ts'
import { cancellationRuleOf, createCancellations, unchosenCancellationCode } from '../scope/cancellations.ts'
import { createChangeReports, type ChangeReports } from '../scope/change-reports.ts'
import { namedCalls, runFunction } from '../calls/methods.ts'
import { ObstacleMemory, Obstacles } from '../scope/obstacles.ts'
import { pathAfterRun } from '../log/expected-steps.ts'
import { openJob, type Job } from '../log/open-job.ts'
import { watchOutsideSteps } from '../scope/outside-steps.ts'
import { receiveMethod } from '../calls/receive.ts'
import { RunEnd } from '../engine/run-end.ts'
import { RunScope } from '../scope/run-scope.ts'
import type { StepRules } from '../calls/step-rules.ts'
import type { WorkflowCall } from '../definition/with-steps.ts'
import { workflowRules } from './workflow-rules.ts'
import { endAsCancelled, type Leased, type OtherFeatures } from '../scope/leased-job.ts'
import { createStepTelemetry } from '../scope/step-telemetry.ts'

/** Runs the workflows of one bus. */
export interface Steps<TTransaction> {
  /**
   * Calls a handler's function once. Steps that earlier runs have stored for the message return their stored
   * outcomes. `context` may be a copy that a wrapper of the handler has made.
   */
  readonly runWorkflow: (context: HandlerContext, workflow: WorkflowCall<TTransaction>) => Promise<unknown>
}

/**
 * Creates the runner of workflows for one bus. Call `checkCancellations` after this process has cancelled a job, so that a run of
 * that job notices at once. `findings` describes the changed workflows that the runs have met. Only a dry run passes its own `rulesOf`.
 */
export function createSteps<TTransaction>(
  plan: BusPlan<TTransaction>,
  features: OtherFeatures<TTransaction> & {
    /** A dry run has none, since it must not write. */
    readonly applyEvents?: (context: HandlerContext) => Promise<HandlerResult> | undefined
  },
  rulesOf: (scope: RunScope<TTransaction>) => StepRules<TTransaction> = workflowRules,
): Steps<TTransaction> &
  Pick<ChangeReports, 'findings'> & { readonly checkCancellations: () => Promise<void> } {
  const { storage, options } = plan
  const { clock } = options
  const faults = plan.groups
    .filter(({ handlers }) => handlers.some(({ handle }) => workflowTerms.has(handle)))
    .flatMap((group) => restoreFaults('finalErrors', group.options.finalErrors))
  if (faults.length > 0) throw new OptionsError('bus', [...new Set(faults)])
  const cipher = cipherOf(options.encryption)
  const changes = createChangeReports(clock)
  const memory = new ObstacleMemory(options)
  const cancellations = createCancellations(storage.steps.workflows.lifetime, clock)
  const telemetryOf = createStepTelemetry(options.telemetry)
  const bus = { ...features, plan, cipher, changes, cancellations, telemetryOf }

  const runWorkflow: Steps<TTransaction>['runWorkflow'] = async (given, workflow) => {
    const leased = leasedOf(given)
    const { store, lease, context, obstacles, worker } = leased
    const { terms } = workflow
    worker.attempts.setTimed(false)
    // This comes first, so that the job is opened with the cancellation and the signals of its events.
    const applying = features.applyEvents?.(given)
    const refusal = applying && (await applying.catch(obstacles.unavailable))
    if (refusal !== undefined) return refusal instanceof RunEnd ? refusal.outcome() : refusal
    const job = await openJob({ store, cipher, lease, context, workflow: { terms, host: worker } }).catch(
      obstacles.unavailable,
    )
    if (job instanceof RunEnd) return job.outcome()
    if (job === 'leaseLost') return postpone({ afterMs: 0 })
    if (job === 'busy') return obstacles.locked().outcome()
    if (job.revision > (terms.revision ?? 1)) return obstacles.needsRevision(job.revision).outcome()
    const onCancel = cancellationRuleOf(job, terms)
    if (job.cancelledAt !== undefined && onCancel === 'stop')
      return endAsCancelled(leased).catch((end: unknown) => RunEnd.failed(end).outcome())
    if (job.cancelledAt !== undefined && onCancel === undefined)
      return reject({
        code: unchosenCancellationCode,
        reason: `This job was cancelled, but neither its workflow nor that of its parent has onCancel; ${onCancelRemedy}, and redrive the job`,
      })

    const handle = (own: object): unknown =>
      workflow.handle(withGenerated(workflow.message, job.accepted), own)
    const outside = watchOutsideSteps(clock, worker.attempts.timeoutMs, (text) => {
      // A run that the stop has abandoned never ends.
      if (!leased.context.signal.aborted) obstacles.warn(text)
    })
    const calls = job.isRepaired ? new Map<string, string | undefined>() : undefined
    const scope = new RunScope(bus, leased, job, workflow, { outside, calls })
    const rules = rulesOf(scope)
    if (job.cancelledAt !== undefined) scope.run.cancel(job.cancelledAt)
    // Without a rule, the run ends at its next call, and the next run decides.
    const cancel =
      onCancel === 'throw'
        ? scope.run.cancel.bind(scope.run)
        : () => executionOf(leased.context).cancellation?.abort()
    const stopWatching = onCancel === 'stop' ? undefined : cancellations.watch(lease.id, cancel)
    // The store cannot wake a job that is running, as it is while another branch runs a step.
    const stopListening = scope.children.local.listen(lease.id, (hint) => {
      if (hint === 'signalled') scope.run.poll()
    })
    const methods = {
      receive: receiveMethod(scope, namedCalls(scope, rules)),
      revision: job.revision,
      // Each replay would repeat the output of the function.
      reportOutput: refuseOutput,
      ...latestProgress(scope, job),
    }
    return runFunction(scope, rules, handle, methods).finally(() => {
      outside.stop()
      scope.limits.close()
      stopWatching?.()
      stopListening()
      return calls && savePath(leased, job, calls)
    })
  }

  function leasedOf(given: HandlerContext): Leased<TTransaction> {
    const { lease, stepHost, message: { group = defaultGroup } = {} } = executionOf(given)
    const { steps: store } = storage
    const host = stepHost?.()
    if (lease === undefined || host?.attempts === undefined) throw foreignContext()
    if (!host.acceptsSteps)
      throw new InvalidOperationError(
        'expected acceptsSteps on the handler that calls a workflow, found none; wrap it as { ...workflow, handle }',
      )
    const context = given as MessageBusContext<TTransaction>
    // A parent cancels a child job through this separate `AbortSignal`. Aborting `context.signal` would end the run
    // at once, but the run still has to wait for its running steps and enforce their timeouts.
    const { cancellation = new AbortController() } = executionOf(given)
    const { signal: halted } = cancellation
    return {
      store,
      lease,
      group,
      context,
      halted,
      worker: host as Leased<TTransaction>['worker'],
      obstacles: new Obstacles(plan, memory, lease.id, context),
    }
  }

  return { runWorkflow, findings: changes.findings, checkCancellations: async () => cancellations.checkAll() }
}

/** A failed write does not change the result of the run, because the next run records the path again. */
async function savePath<TTransaction>(
  { store, lease, obstacles }: Leased<TTransaction>,
  job: Job,
  calls: ReadonlyMap<string, string | undefined>,
): Promise<void> {
  const path = pathAfterRun(job, calls)
  if (path === undefined) return
  await store.workflows.lifetime.saveRepairedPath(lease, path).catch((error: unknown) => {
    obstacles.warn(
      'the path of a repaired job could not be stored, so its next run will not notice a changed workflow',
      { messageId: lease.id, errorType: errorType(error) },
    )
  })
}

function foreignContext(): Error {
  return new InvalidOperationError(
    'expected the context that the bus has given to the handler of a workflow, found another; pass it on, or a copy of it',
  )
}

/**
 * Creates `reportProgress` for a run. Each run calls the function from its start, so the function repeats its
 * earlier reports, for example 10 % and 20 % when 30 % is already stored. Writing these would move the progress
 * backwards. So nothing is written until the function has received all stored outcomes, and then only its
 * latest report. Even that can be outdated, since finished steps do not repeat their reports. So a repeated report is
 * written only if the job has no progress, as after a redrive.
 */
function latestProgress<TTransaction>({ run, context }: RunScope<TTransaction>, job: Job): object {
  const { writeProgress: write } = executionOf(context)
  if (write === undefined) return {}
  const reportProgress = (progress: unknown): void => {
    const text = encodeProgress(progress)
    run.afterReplay((isRepeat) => {
      if (!isRepeat || job.hasProgress !== true) write(text)
    })
  }
  return { reportProgress }
}
