/* Records for operators at which step a workflow is running, waiting or has failed. */
import { errorFields, type CurrentStep, type Timer } from '@litebus/core/adapter'
import { isStorableText, isRetryOrReject } from '@litebus/core/internal'
import type { RunParts, StepRules } from './run-parts.ts'

/**
 * The interval at which a run writes the name of its running step to the store, if that name has changed. A run that
 * is shorter than this interval never writes a running step.
 */
const checkMs = 1000
const maxNameLength = 1000

/**
 * Records the running step at intervals, and then the wait or failure with which the run ends. Returns
 * `outcome` unchanged.
 */
export async function recordingCurrentStep<TTransaction>(
  { run, log, limits, clock, warn, setCurrent }: RunParts<TTransaction>,
  rules: StepRules<TTransaction>,
  outcome: Promise<unknown>,
): Promise<unknown> {
  let writing = Promise.resolve()
  const write = (step: CurrentStep | undefined): Promise<void> =>
    (writing = writing
      .then(() => setCurrent(step))
      .catch((error: unknown) => {
        warn('the current step of a workflow could not be recorded', errorFields(error))
      }))
  const watch = (recorded?: string): Timer =>
    clock.schedule(checkMs, () => {
      if (run.isInterrupted) return
      const name = run.runningStep
      if (name !== undefined && name !== recorded) void write({ name, activity: 'running' })
      timer = watch(name)
    })
  let timer = watch()
  const end = await outcome.then(
    (result) => (!isRetryOrReject(result) ? 'succeeded' : 'isPostponed' in result ? 'postponed' : 'failed'),
    () => 'failed',
  )
  timer.cancel()
  if (end === 'failed' && !run.isInterrupted) await write(failureAt(run.failedStep, rules))
  else if (end === 'postponed') await write(lastWait(run.waitingSteps, { log, limits }))
  return outcome
}

/**
 * Describes the step at which a run has failed. Returns undefined if `name` cannot be stored, which is possible
 * because the run may have failed precisely because the step's name was invalid.
 */
function failureAt(name: unknown, rules: Pick<StepRules<unknown>, 'staysFailed'>): CurrentStep | undefined {
  return typeof name === 'string' && name.length <= maxNameLength && isStorableText(name)
    ? { name, activity: rules.staysFailed(name) ? 'failedFinally' : 'failed' }
    : undefined
}

/**
 * Describes the wait that began last. The earlier waits are less informative: a wait that has lost a
 * `Promise.race` stays open, although the function no longer needs it.
 */
function lastWait<TTransaction>(
  names: readonly string[],
  { log, limits }: Pick<RunParts<TTransaction>, 'log' | 'limits'>,
): CurrentStep | undefined {
  const limited = names.find((name) => limits.waitingSince(name) !== undefined)
  const [step] = names
    .flatMap((name) => (limits.waitingSince(name) === undefined ? (log.latest(name) ?? []) : []))
    .sort((a, b) => b.startedAt - a.startedAt || b.position - a.position)
  if (limited !== undefined && (limits.waitingSince(limited) ?? 0) >= (step?.startedAt ?? 0))
    return { name: limited, activity: 'limit' }
  if (step === undefined) return undefined
  const { name, kind, signals, dueAt } = step
  const activity = kind === 'step' ? 'retry' : kind === 'children' ? kind : signals ? 'signal' : 'sleep'
  return { name, activity, ...(dueAt !== undefined && { until: new Date(dueAt) }) }
}
