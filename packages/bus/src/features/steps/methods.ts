/* The methods of a resumable context. */
import { isLiteBusError, type Clock, type MessageContract } from '@litebus/core'
import { boundedDelayMs, optionFaults, type StepRecord } from '@litebus/core/adapter'
import { encodeJobValue, jsonLossesButDates, parseJobValue, type Cipher } from '@litebus/core/internal'
import { hasResult, outcomesOf, readEnds, type ChildJobs, type Family } from './children.ts'
import type { Failures } from './failures.ts'
import { RunEnd, type Run, type StepState } from './run.ts'
import { invalidStep, type NewStep, type StepLog } from './step-log.ts'
import type { ChildOptions, ChildOutcome, ResumableContext, StepContext } from './types.ts'

const maxValueBytes = 65_536
const maxChildren = 10_000
/** If nothing wakes a parent, as after a crash, it looks for its children at doubling intervals. */
const pollMs = { min: 2000, max: 300_000 }
const childShape = {
  priority: 'any?',
  afterMs: 'any?',
  at: 'any?',
  headers: 'any?',
  correlationId: 'any?',
} as const

type Work<TTransaction, T = unknown> = (step: StepContext<TTransaction>) => T
type Named = Pick<StepRecord, 'name' | 'kind'>
type Methods<TTransaction> = Pick<
  ResumableContext<TTransaction>,
  'step' | 'transactionalStep' | 'sleep' | 'run' | 'runAll'
>

/** What the steps of one run share. */
export interface RunParts<TTransaction> {
  readonly run: Run
  readonly log: StepLog<TTransaction>
  readonly failures: Failures<TTransaction>
  readonly clock: Clock
  readonly jobs: ChildJobs
  readonly cipher: Cipher
  /** Collects one unfinished child of each waiting step. */
  readonly awaited: string[]
  readonly unavailable: (error: unknown) => RunEnd
  readonly isInStep: () => boolean
  readonly onLateStep: () => void
  /** Calls work with the context of its step. */
  readonly enter: <T>(
    step: Named,
    transaction: TTransaction | undefined,
    work: Work<TTransaction, T>,
  ) => Promise<Awaited<T>>
}

/** Creates the methods for one run. */
export function stepMethods<TTransaction>(parts: RunParts<TTransaction>): Methods<TTransaction> {
  const { run, log, failures, isInStep } = parts
  const named = <T>(
    name: string,
    kind: Named['kind'],
    work: (step: NewStep) => Promise<StepState<T>>,
  ): Promise<T> => {
    // Thrown through the outer step, which could never finish if this one waited.
    if (isInStep())
      throw invalidStep(
        `expected the step "${name}" in the handler, found it inside another step; move it out`,
      )
    if (run.isSuspended) parts.onLateStep()
    const stored = log.find(name)
    const failure = failures.replay(stored)
    const isReplay = failure !== undefined || stored?.endedAt !== undefined || stored?.hasFailures === true
    return run.step<T>(isReplay, async () => {
      log.claim(name, kind)
      if (failure !== undefined) {
        log.release(name)
        return failure
      }
      const saved = isReplay ? undefined : failures.store((error) => run.hasReceived(error))
      if (saved !== undefined) await saved
      const step = stored ?? { name, kind, startedAt: parts.clock.now() }
      return work(step).catch((error: unknown) => {
        log.release(name)
        if (kind !== 'step' || run.isInterruptedBy(error)) throw error
        return failures.note(step, error)
      })
    })
  }
  const stepMethod = (isTransactional: boolean) => (name: string, work: Work<TTransaction>) =>
    named(name, 'step', (step) => runWork(parts, step, work, isTransactional))
  const checks: Promise<unknown>[] = []
  const children = <T>(name: string, given: Children, pick: (all: ChildOutcome<unknown>[]) => T) =>
    named(name, 'children', async (step) => {
      const check = runChildren(parts, step, given)
      checks.push(check)
      const state = await check
      return 'value' in state ? { ...state, value: pick(state.value) } : state
    })
  /** After a downtime, a sleep must not win its race with a child that has ended. */
  const afterChildren = (): Promise<unknown> => Promise.resolve().then(() => Promise.allSettled(checks))
  return {
    step: stepMethod(false),
    transactionalStep: stepMethod(true),
    sleep: (name: string, until: number | Date) =>
      named(name, 'sleep', (step) => sleep(parts, step, until, afterChildren)),
    run: (name: string, job: Children['job'], message: unknown, options: ChildOptions = {}) =>
      children(name, { job, messages: [message], options }, ([outcome]) => outcome),
    runAll: (name: string, job: Children['job'], messages: readonly unknown[], options: ChildOptions = {}) =>
      children(name, { job, messages, options }, (all) => all),
  } as Methods<TTransaction>
}

async function runWork<TTransaction>(
  { log, clock, enter }: RunParts<TTransaction>,
  step: NewStep,
  work: Work<TTransaction>,
  isTransactional: boolean,
): Promise<StepState<unknown>> {
  const { name } = step
  if (typeof work !== 'function')
    throw invalidStep(`expected a function for the step "${name}", found ${typeof work}; pass () => work()`)
  const finish = async (transaction?: TTransaction): Promise<NewStep> => ({
    ...step,
    value: encode(name, await enter(step, transaction, work)),
    endedAt: clock.now(),
  })
  const stored = log.find(name)
  const { position, value = '' } =
    stored?.endedAt !== undefined
      ? stored
      : await (isTransactional ? log.saveAfter(finish) : log.save(await finish()))
  return { position, value: parseJobValue(value) }
}

function encode(name: string, value: unknown): string {
  try {
    return encodeJobValue(value, `a value of the step "${name}"`, maxValueBytes, jsonLossesButDates)
  } catch (error) {
    throw isLiteBusError(error) ? RunEnd.rejected('STEP_VALUE_INVALID', error.message) : error
  }
}

async function sleep<TTransaction>(
  { log, clock }: RunParts<TTransaction>,
  step: NewStep,
  until: number | Date,
  beforeEnd: () => Promise<unknown>,
): Promise<StepState<undefined>> {
  const now = clock.now()
  const delayMs = typeof until === 'object' ? Number(Object(until)) - now : until
  if (!Number.isFinite(delayMs))
    throw invalidStep(
      `expected milliseconds or a valid Date for the sleep "${step.name}", found another value`,
    )
  const { dueAt = now + Math.ceil(boundedDelayMs(delayMs)) } = step
  const { endedAt = dueAt <= now ? now : undefined } = step
  if (endedAt !== step.endedAt) await beforeEnd()
  const stored = log.find(step.name)
  const { position } =
    stored && stored.endedAt === endedAt ? stored : await log.save({ ...step, dueAt, endedAt })
  return endedAt === undefined ? { dueAt } : { position, value: undefined }
}

interface Children {
  readonly job: MessageContract<unknown>
  readonly messages: readonly unknown[]
  readonly options: ChildOptions
}

async function runChildren<TTransaction>(
  parts: RunParts<TTransaction>,
  step: NewStep,
  children: Children,
): Promise<StepState<ChildOutcome<unknown>[]>> {
  const { log, clock, awaited, unavailable } = parts
  const { name, startedAt } = step
  const { job } = children
  const stored = log.find(name)
  let record = stored ?? (await sendChildren(parts, step, children))
  const { children: ids = [] } = record
  const family = JSON.parse(String(record.value)) as Family
  const { contract, ends } = family
  if (contract !== job.name)
    throw invalidStep(
      `expected the job ${contract} in the step "${name}", as stored, found ${job.name}; give the step a new name`,
    )
  if (stored !== undefined && stored.endedAt === undefined) {
    await readEnds({ ...parts, onRead: log.reserve.bind(log, name) }, job, ids, ends).catch(
      (error: unknown) => {
        throw error instanceof RunEnd ? error : unavailable(error)
      },
    )
    const value = JSON.stringify(family)
    if (!ends.includes(null))
      record = await log.save({ ...step, value, endedAt: clock.now(), hasFailures: !ends.every(hasResult) })
    else if (value !== step.value) await log.save({ ...step, value, hasFailures: false })
  }
  // Children start in their order, so the last one tends to end last.
  const unfinished = ids[ends.lastIndexOf(null)]
  if (unfinished === undefined) return { position: record.position, value: await outcomesOf(job, ids, ends) }
  awaited.push(unfinished)
  const now = clock.now()
  return { dueAt: now + Math.min(pollMs.max, Math.max(pollMs.min, now - startedAt)) }
}

/** The children commit with the step that lists them, so a cancellation of the parent finds them all. */
function sendChildren<TTransaction>(
  { log, jobs, enter }: RunParts<TTransaction>,
  step: NewStep,
  { job, messages, options }: Children,
): Promise<StepRecord> {
  jobs.expectJob(job)
  const faults = [...optionFaults('', options, { shape: childShape })]
  if ('orderingKey' in Object(options))
    faults.push(
      'a child has no ordering key, since it could wait behind its parent; await one child after another',
    )
  const count = Array.isArray(messages) ? messages.length : undefined
  if (count === undefined || count > maxChildren)
    faults.push(
      `expected a list of at most ${String(maxChildren)} messages, found ${String(count ?? typeof messages)}; use one step for each part`,
    )
  if (faults.length > 0) throw invalidStep(`step "${step.name}": ${faults.join('; ')}`)
  return log.saveAfter(async (transaction) => {
    // A rerun can keep the id of its message, but must not take the former children for its own.
    const receipts = await enter(step, transaction, ({ sendBatch, rerunId = '' }) =>
      sendBatch<unknown>(
        job,
        messages.map((message, index) => ({ message, options: { sendKey: rerunId + String(index) } })),
        options,
      ),
    )
    const family: Family = { contract: job.name, ends: receipts.map(() => null) }
    const endedAt = count === 0 ? step.startedAt : undefined
    return { ...step, endedAt, children: receipts.map(({ id }) => id), value: JSON.stringify(family) }
  })
}
