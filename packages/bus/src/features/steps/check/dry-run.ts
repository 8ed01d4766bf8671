/*
 * Runs a workflow for one job without any effect of the engine. It is the real engine, with two differences:
 *
 * - The rule `stopAt` makes each call that has no stored outcome wait. So the function gets the stored outcomes in their
 *   order, and then the run ends like that of a sleeping job.
 * - The store is a snapshot of the job, which refuses every write and has no reference to the real store.
 */
import { noTelemetry, silentLogger, systemClock } from '@litebus/core'
import { sleep, withTimeout, type Hold } from '@litebus/core/adapter'
import { executionOf, isRetryOrReject } from '@litebus/core/internal'
import type { BusPlan } from '../../../plan/plan.ts'
import type { Call } from '../call.ts'
import { expectedSteps } from '../open-job.ts'
import { Replay, type Change } from '../replay.ts'
import type { StepRules, WorkflowParts } from '../run-parts.ts'
import { changeGraceMs } from '../run.ts'
import { createSteps } from '../steps.ts'
import { workflowRules } from '../workflow-rules.ts'
import { inDryRun, inertSender } from './inert-sends.ts'
import { contextOf, refuse, snapshotOf, type CheckedJob } from './stand-ins.ts'

/** The time after which a function that still awaits something outside a step is given up. */
const timeoutMs = 10_000
/** Any wait that is not due ends a run in which nothing else is running. */
const stopMs = 86_400_000

/** What a dry run has seen. */
export interface DryRun {
  /** What a real run would do after the stored outcomes. A job `continues` also if it ends with a stored failure. */
  readonly end:
    | { readonly kind: 'continues' }
    | { readonly kind: 'held'; readonly hold: Hold }
    | { readonly kind: 'throws'; readonly error: unknown }
    /** `reason` is given only if the engine has written it. That of the application could quote the payload. */
    | { readonly kind: 'fails'; readonly code: string; readonly reason: string | undefined }
  /** The first stored step that the function should have called, but has not. */
  readonly change: Change | undefined
  /** The call whose outcome the function has got last. */
  readonly after: string | undefined
}

/**
 * Returns undefined if the function hangs outside a step. The `handle` of the handler must be one of `workflowTerms`,
 * since any other function would do its real work.
 */
export async function dryRun<TTransaction>(
  plan: BusPlan<TTransaction>,
  checked: CheckedJob<TTransaction>,
): Promise<DryRun | undefined> {
  const { job, row, handler } = checked
  let observed: Observed<TTransaction> | undefined
  const { runWorkflow } = createSteps<TTransaction>(
    {
      ...plan,
      // The timeouts of a dry run must pass even if the bus has a clock that a test controls.
      options: { ...plan.options, clock: systemClock, logger: silentLogger, telemetry: noTelemetry },
      storage: { ...plan.storage, steps: snapshotOf(job) },
    },
    {
      jobs: { expectJob: refuse, read: refuse, statusOf: refuse },
      holdsTimeout: refuse,
      recordSender: refuse,
    },
    () => inertSender,
    (parts) => (observed = observe(parts, checked)).rules,
  )
  const over = new AbortController()
  const context = contextOf(plan, checked, over.signal)
  // Without `onCancel`, the engine does not poll for a new cancellation. It still applies a stored one.
  const runDry: typeof runWorkflow = (given, workflow) =>
    runWorkflow(given, { ...workflow, terms: { ...workflow.terms, onCancel: undefined } })
  executionOf(context).runWorkflow = runDry
  const ending = inDryRun(async (): Promise<DryRun['end']> => {
    try {
      return endOf(await handler.handle(row.message, context), observed?.parts.run.cause === 'interrupted')
    } catch (error) {
      const isStored = observed?.parts.run.outcomes.callOf(error) !== undefined
      return isStored ? { kind: 'continues' } : { kind: 'throws', error }
    }
  })
  const end = await withTimeout(ending, { clock: systemClock, limitMs: timeoutMs }).catch(() => {
    over.abort()
  })
  return end === undefined
    ? undefined
    : { end, change: observed?.findChange(), after: observed?.parts.run.outcomes.lastDelivered }
}

interface Observed<TTransaction> {
  readonly parts: WorkflowParts<TTransaction>
  readonly rules: StepRules<TTransaction>
  readonly findChange: () => Change | undefined
}

/** Creates the rules of a dry run, which record the calls of the function and let none of them start. */
function observe<TTransaction>(
  parts: WorkflowParts<TTransaction>,
  { job }: CheckedJob<TTransaction>,
): Observed<TTransaction> {
  const { run, clock } = parts
  const real = workflowRules(parts)
  // The run has a `Replay` of its own, but that forgets a change once the run has warned of it.
  const replay = new Replay(run.outcomes, false, expectedSteps(job))
  let instead: string | undefined
  const stopAt = async ({ waitFor }: Call): Promise<never> => {
    // A missing call may only be late, because another branch of the function awaits something outside a step.
    if (replay.findChange() !== undefined) await sleep(clock, changeGraceMs, run.signal)
    for (;;) await waitFor({ dueAt: clock.now() + stopMs, onAbort: 'ignore' })
  }
  const rules: StepRules<TTransaction> = {
    ...real,
    stopAt,
    runStep: refuse,
    abort: (_, call) => stopAt(call),
    resolve(given) {
      const resolved = real.resolve(given)
      replay.noteCall(resolved.name)
      return resolved
    },
    beforeStep({ name, isNew }) {
      if (isNew) instead ??= name
      return undefined
    },
    conclude: (running) => running,
  }
  return {
    parts,
    rules,
    findChange() {
      const change = replay.findChange()
      return change && { step: change.step, instead }
    },
  }
}

function endOf(result: unknown, isByEngine: boolean): DryRun['end'] {
  if (!isRetryOrReject(result)) return { kind: 'continues' }
  if (result.kind === 'reject')
    return { kind: 'fails', code: result.code, reason: isByEngine ? result.reason : undefined }
  if (result.hold !== undefined) return { kind: 'held', hold: result.hold }
  return result.isPostponed === true
    ? { kind: 'continues' }
    : { kind: 'fails', code: result.code, reason: undefined }
}
