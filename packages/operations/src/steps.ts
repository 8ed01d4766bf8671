import type { MessageSummary, StepAttempt, StepRecord } from '@litebus/core/adapter'
import { definedOptions, abortCodes, isAbortedStep, keyIdOf } from '@litebus/core/internal'
import { readableError } from './encryption/readable-errors.ts'
import { ifDenied } from './families/denial.ts'
import type { Context } from './options.ts'
import { inEachStore } from './partitions/each-store.ts'
import { isRetryingStep } from './selection/criteria.ts'
import type { ExplainedMessage } from './service-types.ts'
import { readChildren, type Children } from './workflows/children.ts'
import { parseStored } from './workflows/stored-value.ts'
import type { StepSummary } from './types.ts'
import { readStepRecords } from './inbox-reads.ts'

const maxSignals = 20
const limitWait = 'waits for a limit'

/**
 * The steps of a message, and its oldest signals that no step has received, in the order of their start and without their values.
 * Undefined if it has none.
 */
export async function stepsOf(
  context: Context,
  message: MessageSummary,
  stored: readonly StepRecord[],
): Promise<StepSummary[] | undefined> {
  const { axis, id } = message
  const steps = stored.filter(({ kind }) => kind !== 'correction')
  const children = await readChildren(context, steps)
  const refused = refusedCalls(steps)
  const running = runningStepsOf(message, steps)
  const summaries = await Promise.all(
    steps.map(async (step): Promise<StepSummary> => ({
      ...summaryOf(step, message, children.get(step)),
      ...definedOptions<Pick<StepSummary, 'error' | 'attempts'>>({
        error: await errorOf(context, step),
        attempts: await attemptsOf(context, step),
      }),
      ...(running.has(step.name) && asRunning(running.get(step.name))),
      ...(refused.has(step) && {
        text: 'refused after the cancellation, so it has not run; a cleanup needs mustFinish: true',
      }),
    })),
  )
  const signals =
    axis === 'inbox'
      ? await inEachStore(context, ({ storage }) =>
          storage.inbox.steps.workflows.readSignals(id, { limit: maxSignals }),
        )
      : []
  for (const { name, sentAt } of signals.flat())
    summaries.push({
      name,
      kind: 'sleep',
      startedAt: new Date(sentAt),
      state: 'unreceived',
      text: 'a signal that no step has received',
    })
  summaries.push(...unstoredSteps(context, message, steps, running))
  return summaries.length === 0
    ? undefined
    : summaries.sort((a, b) => a.startedAt.getTime() - b.startedAt.getTime())
}

/** The calls that the function made after it had got `JOB_CANCELLED`, and that this cancellation has aborted at once. */
function refusedCalls(steps: readonly StepRecord[]): ReadonlySet<StepRecord> {
  const aborted = steps.filter(
    (step) => isAbortedStep(step) && step.failureCode === abortCodes.byCancellation,
  )
  const first = Math.min(...aborted.map(({ position }) => position))
  const later = new Set<string | undefined>(
    steps.flatMap(({ name, position }) => (position >= first ? name : [])),
  )
  return new Set(aborted.filter(({ follows }) => later.has(follows)))
}

/** The last failure of the step for whose next attempt a message waits. Undefined if this role may not read steps. */
export async function stepFailureOf(
  context: Context,
  message: MessageSummary,
): Promise<ExplainedMessage['stepFailure']> {
  if (!isRetryingStep(message)) return undefined
  const steps = await readStepRecords(context, message.axis, message.id).catch(ifDenied(context, []))
  const step = steps.find(({ name }) => name === message.step?.name)
  return step?.failureCode === undefined
    ? undefined
    : { code: step.failureCode, text: await errorOf(context, step) }
}

function summaryOf(step: StepRecord, message: MessageSummary, children: Children | undefined): StepSummary {
  const { name, kind, startedAt, endedAt } = step
  const [state, text] = endOf(step, children) ?? openStateOf(step, message, children)
  return definedOptions<StepSummary>({
    name,
    kind: kind as StepSummary['kind'],
    startedAt: new Date(startedAt),
    endedAt: endedAt === undefined ? endedAt : new Date(endedAt),
    state,
    text,
    waitsFor: children?.unfinished[0],
    children: children?.listed,
    childCount: step.children?.length,
    signals: state === 'waiting' ? step.signals : undefined,
    hasValue: Boolean(step.value),
  })
}

type Status = readonly [state: NonNullable<StepSummary['state']>, text: string]

function endOf(step: StepRecord, children: Children | undefined): Status | undefined {
  const { kind, endedAt, dueAt, signals, received, attempts = 1 } = step
  if (endedAt === undefined)
    return kind === 'step' && dueAt === undefined ? ['failed', failureOf(step) ?? 'failed'] : undefined
  if (isAbortedStep(step))
    return [
      'abandoned',
      `aborted by ${step.failureCode === abortCodes.bySignal ? 'its signal' : 'the cancellation of its job'}`,
    ]
  if (children?.losses) return ['failed', `finished; ${children.losses}`]
  if (signals !== undefined) return ['finished', received === undefined ? 'timed out' : 'received its signal']
  return ['finished', attempts > 1 ? `finished at attempt ${String(attempts)}` : 'finished']
}

function openStateOf(
  step: StepRecord,
  { state, step: current }: MessageSummary,
  children: Children | undefined,
): Status {
  if (state === 'succeeded') return ['abandoned', 'abandoned']
  if (state === 'parked') return ['abandoned', 'stopped with its message']
  if (current?.name === step.name && current.activity === 'limit') return ['waiting', limitWait]
  return ['waiting', waitOf(step, children)]
}

function waitOf(step: StepRecord, children: Children | undefined): string {
  const { kind, dueAt, signals } = step
  const until = dueAt === undefined ? '' : ` until ${new Date(dueAt).toISOString()}`
  if (children)
    return `waits for ${String(children.unfinished.length)} of ${String(step.children?.length)} child jobs${until}${children.losses && `; ${children.losses}`}`
  if (signals) return `waits for the signal ${signals.join(' or ')}${until}`
  return kind === 'step' ? `${failureOf(step) ?? 'postponed'}; waits${until}` : `sleeps${until}`
}

function failureOf({ attempts, failureCode }: StepRecord): string | undefined {
  return failureCode && `failed with ${failureCode} at attempt ${String(attempts)}`
}

async function attemptsOf(
  context: Context,
  { attemptLog, endedAt }: StepRecord,
): Promise<StepSummary['attempts']> {
  const isFirstSuccess = attemptLog?.[0]?.isCommitted === true
  if (attemptLog === undefined || isFirstSuccess) return undefined
  return Promise.all(
    attemptLog.map(async (attempt) => ({
      startedAt: new Date(attempt.startedAt),
      endedAt: new Date(attempt.endedAt ?? endedAt ?? attempt.startedAt),
      failureCode: attempt.failureCode,
      error: await textOf(context, attempt),
    })),
  )
}

async function textOf(
  { cipher, hideErrorTexts }: Context,
  attempt: StepAttempt | undefined,
): Promise<string | undefined> {
  const text = attempt?.failureText
  return hideErrorTexts === true || text === undefined ? undefined : readableError(cipher, text)
}

/**
 * The last error of a step without an end. Its value has the final failures. Before a retry, the error is that of the last attempt,
 * which release 3.0 has stored as the value.
 */
async function errorOf(context: Context, step: StepRecord): Promise<string | undefined> {
  const { kind, endedAt, value, attemptLog } = step
  if (context.hideErrorTexts === true || kind !== 'step' || endedAt !== undefined) return undefined
  if (!value) return textOf(context, attemptLog?.at(-1))
  const text = await context.cipher.decryptText('step', value, 'brief').catch(() => undefined)
  if (text === undefined) return `[encrypted with key ${String(keyIdOf(value))}]`
  const stored = parseStored(text) as { fields: Partial<Error> }[] | { lastError?: Partial<Error> }
  const { name, message } = (Array.isArray(stored) ? stored.at(-1)?.fields : stored.lastError) ?? {}
  return [name, message].filter(Boolean).join(': ')
}

/**
 * The starts of the running attempts, by the names of their steps. A start is undefined if an instance of release 3.0 runs the
 * job, which records only one name. The recorded list is not updated when an attempt ends, but the record of its step is.
 */
function runningStepsOf(
  { state, step }: MessageSummary,
  steps: readonly StepRecord[],
): ReadonlyMap<string, number | undefined> {
  if (state !== 'leased' || step?.activity !== 'running') return new Map()
  const starts = new Map<string, number | undefined>([[step.name, undefined]])
  for (const { name, startedAt } of step.running ?? []) starts.set(name, startedAt)
  for (const { name, endedAt, attemptLog } of steps)
    if (endedAt !== undefined || (attemptLog?.at(-1)?.endedAt ?? -Infinity) > (starts.get(name) ?? Infinity))
      starts.delete(name)
  return starts
}

function asRunning(since: number | undefined): Pick<StepSummary, 'state' | 'text' | 'runningSince'> {
  return { state: 'running', text: 'running', ...(since !== undefined && { runningSince: new Date(since) }) }
}

/**
 * A step has no record during its first attempt, while it waits for a limit before that, or if its error has ended the run at
 * once. If its start is unknown, it is placed after the last step that has ended.
 */
function unstoredSteps(
  { hideErrorTexts }: Context,
  { step, state, failures, createdAt }: MessageSummary,
  steps: readonly StepRecord[],
  running: ReadonlyMap<string, number | undefined>,
): StepSummary[] {
  const stored = new Set(steps.map(({ name }) => name))
  const last = steps.reduce(
    (most, { startedAt, endedAt = startedAt }) => Math.max(most, endedAt),
    createdAt.getTime(),
  )
  const placed = (name: string, start?: number) =>
    ({
      name,
      kind: 'step',
      startedAt: new Date(start ?? last),
      ...(start === undefined && { isStartUnknown: true as const }),
    }) as const
  if (running.size > 0)
    return [...running].flatMap(([name, start]) =>
      stored.has(name) ? [] : { ...placed(name, start), ...asRunning(start) },
    )
  if (step === undefined || stored.has(step.name)) return []
  if (step.activity === 'limit' && state !== 'parked')
    return [{ ...placed(step.name), state: 'waiting', text: limitWait }]
  const failure = failures.at(-1)
  if (step.activity !== 'failed' || failure === undefined) return []
  const error = hideErrorTexts === true ? undefined : failure.text
  return [
    { ...placed(step.name), state: 'failed', text: `failed with ${failure.code}`, ...(error && { error }) },
  ]
}
