/* The methods of a context with steps. */
import { boundedDelayMs, type StepRecord } from '@litebus/core/adapter'
import { parseJobValue } from '@litebus/core/internal'
import { checkName } from './arguments.ts'
import { runChildren } from './children.ts'
import { recordingCurrentStep } from './current-step.ts'
import { invalidStep } from './run-end.ts'
import type { ChildrenCall, RunParts, StepRules, Work } from './run-parts.ts'
import type { StepOutcome, WaitFor } from './run.ts'
import type { NewStep } from './step-log.ts'
import { isInStep } from '../../send/step-sends.ts'
import type { StepOptions } from './workflow-types.ts'

/** Runs a call under its name. `work` gets the step as it is stored, or a new one. */
export type Named = <T>(
  name: string,
  kind: StepRecord['kind'],
  work: (step: NewStep, waitFor: WaitFor) => Promise<StepOutcome<T>>,
  options?: unknown,
) => Promise<T>

/** Creates the start of each method for one run. */
export function namedCalls<TTransaction>(
  { run, log, clock, context }: RunParts<TTransaction>,
  rules: StepRules<TTransaction>,
): Named {
  return (given, kind, work, options) => {
    // Thrown through the outer step, which could never finish if this one waited.
    if (isInStep(context))
      throw invalidStep(
        `expected the step "${given}" in the handler, found it inside another step; move it out`,
      )
    const { name, failure } = rules.resolve(given)
    const stored = log.find(name)
    const follows = run.lastDelivered
    const isReplay =
      failure !== undefined ||
      stored?.endedAt !== undefined ||
      (kind === 'children' && stored?.hasFailures === true)
    const { mustFinish } = Object(options) as StepOptions
    const call = { name, isReplay, mustFinish, isWork: kind === 'step', hasChildren: kind === 'children' }
    return run.step(call, async (waitFor) => {
      checkName(given)
      log.claim(name, kind)
      const prepared = isReplay ? undefined : rules.beforeStep()
      if (prepared !== undefined) await prepared
      const outcome =
        failure ?? (await work(stored ?? { name, kind, follows, startedAt: clock.now() }, waitFor))
      if ('error' in outcome) log.release(name)
      return outcome
    })
  }
}

/** Calls the function of a handler with the methods of steps and `more`. Returns or throws the outcome of its message. */
export function runFunction<TTransaction>(
  parts: RunParts<TTransaction>,
  rules: StepRules<TTransaction>,
  handle: (context: object) => unknown,
  more: object = {},
): Promise<unknown> {
  const context = { ...parts.context, ...stepMethods(parts, rules), ...more }
  return rules.conclude(
    recordingCurrentStep(
      parts,
      rules,
      parts.run.handle(() => handle(context)),
    ),
  )
}

/** The methods that workflows and resumable handlers share. */
function stepMethods<TTransaction>(parts: RunParts<TTransaction>, rules: StepRules<TTransaction>): object {
  const named = namedCalls(parts, rules)
  const stepMethod =
    (isTransactional: boolean) => (name: string, work: Work<TTransaction>, options?: unknown) =>
      named(
        name,
        'step',
        async (step, waitFor) => {
          if (typeof work !== 'function')
            throw invalidStep(
              `expected a function for the step "${name}", found ${typeof work}; pass () => work()`,
            )
          const stored = parts.log.find(step.name)
          return stored?.endedAt === undefined
            ? rules.runStep(step, { work, isTransactional, options }, waitFor)
            : { position: stored.position, value: parseJobValue(stored.value ?? '') }
        },
        options,
      )
  const children = (name: string, call: ChildrenCall, pick: (all: unknown[]) => unknown) =>
    named(
      name,
      'children',
      async (step, waitFor) => {
        const { position, value } = await runChildren({ ...parts, rules }, step, call, waitFor)
        return { position, value: pick(value) }
      },
      call.options,
    )
  return {
    step: stepMethod(false),
    transactionalStep: stepMethod(true),
    sleep: (name: string, until: number | Date) =>
      named(name, 'sleep', (step, waitFor) => sleep(parts, step, until, waitFor)),
    run: (name: string, job: ChildrenCall['job'], message: unknown, options: object = {}) =>
      children(name, { job, messages: [message], options }, ([outcome]) => outcome),
    runAll: (name: string, job: ChildrenCall['job'], messages: readonly unknown[], options: object = {}) =>
      children(name, { job, messages, options }, (all) => all),
  }
}

async function sleep<TTransaction>(
  { log, clock }: RunParts<TTransaction>,
  step: NewStep,
  until: number | Date,
  waitFor: WaitFor,
): Promise<StepOutcome<undefined>> {
  const now = clock.now()
  const delayMs = typeof until === 'object' ? Number(Object(until)) - now : until
  if (!Number.isFinite(delayMs))
    throw invalidStep(
      `expected milliseconds or a valid Date for the sleep "${step.name}", found ${typeof until === 'string' ? 'text; the value of a step needs new Date(value)' : 'another value'}`,
    )
  const { dueAt = now + Math.ceil(boundedDelayMs(delayMs)) } = step
  let record = log.find(step.name)
  if (record?.endedAt === undefined) {
    if (record === undefined && dueAt > now) await log.save({ ...step, dueAt })
    await waitFor({ dueAt })
    record = await log.save({ ...step, dueAt, endedAt: clock.now() })
  }
  return { position: record.position, value: undefined }
}
