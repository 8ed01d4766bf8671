/* A workflow ends as its function would in one process that never fails, where each step is a retry loop. */
import { reject, type HandlerContext } from '@litebus/core'
import {
  backoffRule,
  boundedDelayMs,
  clampTimerMs,
  optional,
  untilAborted,
  type OptionShape,
  type WorkflowStore,
} from '@litebus/core/adapter'
import {
  keepsWorkflowWaiting,
  reasonOfResult,
  timerCallsOf,
  type FailedAttempt,
  type StepAttempts,
} from '@litebus/core/internal'
import { checkOptions, checkTimeout } from './arguments.ts'
import { classNamesOf, findClass, type ErrorClass } from './error-classes.ts'
import { invalidStep, RunEnd, StepResult } from './run-end.ts'
import type { ChildrenCall, ChildrenPlan, RunParts, StepCall, StepRules } from './run-parts.ts'
import type { StepOutcome } from './run.ts'
import { causesOf, failuresOf, identifyingFieldsOf, stepError, type StoredFailure } from './step-error.ts'
import type { NewStep } from './step-log.ts'
import { tryWork } from './step-work.ts'
import type { StepOptions, WorkflowChildOptions } from './workflow-types.ts'

const loggedAttempts = 10
const finishShape: OptionShape<Pick<StepOptions, 'mustFinish'>> = { mustFinish: 'boolean?' }
const stepShape: OptionShape<StepOptions> = {
  ...finishShape,
  maxAttempts: optional.integer(undefined, { min: 1, max: 1_000_000 }),
  backoff: backoffRule(),
  timeoutMs: optional.duration(undefined, { min: 1 }),
}

/** What the run of a workflow has besides. */
export interface WorkflowParts<TTransaction> extends RunParts<TTransaction> {
  readonly workflows: WorkflowStore<TTransaction>
  readonly attempts: StepAttempts
  readonly errors: readonly ErrorClass[] | undefined
}

/** Creates the rules for one run. */
export function workflowRules<TTransaction>(parts: WorkflowParts<TTransaction>): StepRules<TTransaction> {
  const { id, run, log, clock, workflows, attempts, reach } = parts
  /** A name can be used again after a final failure. These count such failures, and lead from a stored name to the given one. */
  const [failedCalls, givenNames] = [new Map<string, number>(), new Map<string, string>()]
  const failed = new Map<unknown, NewStep>()
  const kept = new Set<string>()
  let keeping: Promise<void> | undefined
  const fail = (step: NewStep, { position, fields }: StoredFailure): StepOutcome<never> => {
    const given = givenNames.get(step.name) ?? step.name
    const error = stepError(given, fields, parts.errors)
    failedCalls.set(given, (failedCalls.get(given) ?? 0) + 1)
    failed.set(error, step)
    return { position, error }
  }
  return {
    resolve(given) {
      const calls = failedCalls.get(given) ?? 0
      // A resumable handler has stored all its calls under one name.
      const isFirst = calls === 0 || calls < failuresOf(log.find(given)).length
      const name = isFirst ? given : `${given} #${String(calls + 1)}`
      givenNames.set(name, given)
      const stored = log.find(name)
      const failure = failuresOf(stored)[isFirst ? calls : 0]
      return { name, failure: stored && failure && fail(stored, failure) }
    },
    beforeStep() {
      const seen = log.namesOf(
        ({ name, hasFailures }) => hasFailures === true && !kept.has(name) && run.hasDelivered(name),
      )
      for (const name of seen) kept.add(name)
      if (seen.length > 0)
        keeping = Promise.resolve(keeping).then(() => reach(workflows.keepFailures(id, seen)))
      return keeping
    },
    async runStep(first, call, waitFor) {
      const { timeoutMs = attempts.timeoutMs, ...policy } = checkOptions(first.name, call.options, stepShape)
      for (let step = first; ;) {
        if (step.dueAt !== undefined)
          await waitFor({
            dueAt: step.dueAt,
            yields: step !== first,
            isRetry: step.failureCode !== undefined,
          })
        const attempt = (step.attempts ?? 0) + 1
        const [startedAt, earlier] = [clock.now(), step.attemptLog?.slice(1 - loggedAttempts)]
        const outcome = await tryAttempt(
          parts,
          { ...step, attempts: attempt, attemptLog: earlier && [...earlier, { startedAt }] },
          call,
          timeoutMs,
        )
        if ('position' in outcome) return outcome
        const { failure, delayMs } = attempts.decide({ ...policy, ...outcome, step: step.name, attempt })
        const attemptLog = [
          ...(earlier ?? []),
          { startedAt, endedAt: clock.now(), failureCode: failure?.code },
        ]
        const used = {
          ...step,
          attemptLog,
          failureCode: failure?.code,
          ...(failure && { attempts: attempt }),
        }
        if (delayMs === undefined) {
          warnOfLostClass(parts, step.name, outcome.error)
          const stored = {
            position: log.expectOutcome(step.name),
            fields: fieldsOf(step.name, outcome, parts.errors),
          }
          const value = JSON.stringify([stored])
          return fail(await log.save({ ...used, dueAt: undefined, hasFailures: true, value }), stored)
        }
        const value = failure && JSON.stringify({ lastError: fieldsOf(step.name, outcome) })
        step = await log.save({ ...used, value, dueAt: clock.now() + Math.ceil(boundedDelayMs(delayMs)) })
      }
    },
    planChildren,
    waitsFor: keepsWorkflowWaiting,
    staysFailed: (step) =>
      failuresOf(log.latest(step)).length > 0 &&
      log.namesOf(({ name, hasFailures }) => hasFailures === true && !kept.has(name)).length === 0,
    readsNewerResults: false,
    async conclude(running) {
      try {
        const result = await running
        if (
          run.hasSucceeded &&
          log.namesOf(({ kind, endedAt }) => kind === 'children' && endedAt === undefined).length > 0
        )
          await reach(workflows.cancelChildren(id))
        if (run.hasSucceeded) await warnOfUnreceived(parts)
        return result
      } catch (error) {
        const step = failed.get(causesOf(error).find((one) => failed.has(one)))
        if (step === undefined) return RunEnd.failed(error).outcome()
        const redrive =
          step.hasFailures === true && !kept.has(step.name)
            ? 'a redrive tries it again'
            : 'a later step may have compensated it, so only a rerun from that step repeats it'
        const dropped =
          run.droppedStep === undefined ? '' : `, and "${run.droppedStep}" of another branch is unfinished`
        const reason = `the step "${step.name}" has failed at attempt ${String(step.attempts ?? 1)}${dropped}; ${redrive}: ${String(error)}`
        return reject({ code: step.failureCode ?? 'STEP_FAILED', reason })
      } finally {
        if (run.droppedStep !== undefined)
          parts.warnOfLoss(
            'a workflow has ended while another branch had a step left, which will not run: set mustFinish to true or false on that step or child, or await its branch',
            { step: run.droppedStep },
          )
      }
    },
  }
}

function warnOfLostClass<TTransaction>(
  { errors, warn }: WorkflowParts<TTransaction>,
  step: string,
  error: unknown,
): void {
  const [className] = classNamesOf(error)
  if (errors?.length !== 0 && className !== undefined && findClass([className], errors) === undefined)
    warn(
      'a workflow gets the error of a step without its class: list the class in its option errors, or set errors: [] if it never uses instanceof',
      { step, className },
    )
}

/** Their senders were told `sent`. */
async function warnOfUnreceived<TTransaction>({
  id,
  log,
  workflows,
  warnOfLoss,
}: WorkflowParts<TTransaction>): Promise<void> {
  if (log.namesOf(({ signals }) => signals !== undefined).length === 0) return
  const [signal] = await workflows.readSignals(id, { limit: 1 }).catch(() => [])
  if (signal !== undefined)
    warnOfLoss('a workflow has ended without receiving one of its signals: litebus show lists it', {
      signal: signal.name,
    })
}

type NoValue = Pick<FailedAttempt, 'result' | 'error'>

/** The timeout starts with the work, and not with the wait for a connection. After it, the value of the work is ignored. */
async function tryAttempt<TTransaction>(
  parts: WorkflowParts<TTransaction>,
  step: NewStep & { readonly attempts: number },
  { work, isTransactional }: StepCall<TTransaction>,
  timeoutMs: number,
): Promise<StepOutcome<unknown> | NoValue> {
  const { run, clock, context, contextOf, enter } = parts
  const timeout = new AbortController()
  const signal = AbortSignal.any([context.signal, timeout.signal])
  const entered: HandlerContext<TTransaction>[] = []
  const timed = async (transaction: TTransaction | undefined): Promise<unknown> => {
    const own = { ...contextOf(step.name, transaction), attempt: step.attempts, signal }
    entered.push(own)
    const timer = clock.schedule(clampTimerMs(timeoutMs), () => {
      const text = `expected the step "${step.name}" to end within ${String(timeoutMs)} ms, found it running`
      timeout.abort(new DOMException(text, 'TimeoutError'))
    })
    const cancel = (): void => {
      timer.cancel()
      signal.removeEventListener('abort', cancel)
    }
    signal.addEventListener('abort', cancel)
    return untilAborted(enter('step', own, work), timeout.signal).finally(cancel)
  }
  try {
    return await tryWork(parts, step, isTransactional ? { signal, failsWithCommit: true } : undefined, timed)
  } catch (error) {
    if (error instanceof StepResult) {
      // The next attempt continues the work instead of repeating it, so its calls for timers count as new.
      const calls = 'isPostponed' in error.result ? entered.flatMap(timerCallsOf) : []
      if (calls.length > 0) await parts.reach(parts.forgetTimerCalls(calls))
      return { result: error.result }
    }
    if (timeout.signal.aborted) return { error: timeout.signal.reason }
    if (error instanceof RunEnd || run.isInterrupted) throw error
    return { error }
  }
}

function fieldsOf(name: string, { result, error }: NoValue, classes?: readonly ErrorClass[]): object {
  if (result === undefined) return identifyingFieldsOf(error, classes)
  const message =
    reasonOfResult(result) ?? `the step "${name}" has returned ${result.kind} with ${result.code}`
  return identifyingFieldsOf({ message, code: result.code })
}

/** Without a key, the send derives the id from the payload. A rerun can keep the id of its message, but has its own children. */
function planChildren(
  name: string,
  { messages, options: given }: ChildrenCall,
  rerunId: string | undefined,
): ChildrenPlan {
  const { key, timeoutMs, mustFinish, ...options } = Object(given) as WorkflowChildOptions
  checkOptions(name, { mustFinish }, finishShape)
  const sendKeys = messages.map((message) => (typeof key === 'function' ? key(message) : key))
  if (key !== undefined && new Set(sendKeys.filter((one) => typeof one === 'string')).size < messages.length)
    throw invalidStep(
      `expected a different text as the key of each child in the step "${name}", found a repeated or missing one; pass a function, as in key: (row) => row.id`,
    )
  return {
    sender: rerunId === undefined ? name : `${name} ${rerunId}`,
    sendKeys,
    timeoutMs: timeoutMs === undefined ? timeoutMs : checkTimeout(name, timeoutMs),
    options,
  }
}
