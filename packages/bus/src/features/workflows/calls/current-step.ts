/* Records for operators at which step a workflow is running, waiting or has failed. */
import { errorFields, type CurrentStep, type Timer } from '@litebus/core/adapter'
import { isStorableText, isRetryOrReject } from '@litebus/core/internal'
import type { RunScope } from '../scope/run-scope.ts'
import type { StepRules } from './step-rules.ts'

/**
 * The interval at which a run writes its running steps to the store. It does so only if another one has started last, or if one
 * has run for a whole interval without being recorded. A run that is shorter than this interval never writes a running step.
 */
const checkMs = 1000
const maxNameLength = 1000
const maxRunning = 100

/**
 * Records the running step at intervals, and then the wait or failure with which the run ends. Returns
 * `outcome` unchanged.
 */
export async function recordingCurrentStep<TTransaction>(
  { run, log, limits, clock, job, obstacles }: RunScope<TTransaction>,
  rules: StepRules<TTransaction>,
  outcome: Promise<unknown>,
): Promise<unknown> {
  let writing = Promise.resolve()
  const write = (step: CurrentStep | undefined): Promise<void> =>
    (writing = writing
      .then(() => job.setCurrent(step))
      .catch((error: unknown) => {
        obstacles.warn('the current step of a workflow could not be recorded', errorFields(error))
      }))
  const watch = (recorded?: CurrentStep): Timer =>
    clock.schedule(checkMs, () => {
      if (run.isInterrupted) return
      const all = run.runningSteps
      const [name, running] = [all.at(-1)?.name, all.slice(0, maxRunning)]
      const known = new Map(recorded?.running?.map((one) => [one.name, one.startedAt]))
      const isNew =
        name !== recorded?.name ||
        running.some((one) => known.get(one.name) !== one.startedAt && clock.now() - one.startedAt >= checkMs)
      const current = name === undefined ? undefined : ({ name, activity: 'running', running } as const)
      if (isNew && current !== undefined) void write(current)
      timer = watch(isNew ? current : recorded)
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
  { log, limits }: Pick<RunScope<TTransaction>, 'log' | 'limits'>,
): CurrentStep | undefined {
  const limited = names.find((name) => limits.waitingSince(name) !== undefined)
  const [step] = names
    .flatMap((name) => (limits.waitingSince(name) === undefined ? (log.latest(name) ?? []) : []))
    .sort((a, b) => b.startedAt - a.startedAt || b.position - a.position)
  if (limited !== undefined && (limits.waitingSince(limited) ?? 0) >= (step?.startedAt ?? 0))
    return { name: limited, activity: 'limit' }
  if (step === undefined) return undefined
  const { name, kind, signals, dueAt, failureCode } = step
  const ofWork = failureCode === undefined ? 'postponed' : 'retry'
  const activity = kind === 'step' ? ofWork : kind === 'children' ? kind : signals ? 'signal' : 'sleep'
  return { name, activity, ...(dueAt !== undefined && { until: new Date(dueAt) }) }
}
