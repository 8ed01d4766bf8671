/*
 * The rules for the calls of a workflow. They ensure that crashes and restarts do not change how a workflow
 * ends. A workflow's function behaves like ordinary code that runs once, in a process that
 * never crashes, with a retry loop around each step.
 */
import { reject } from '@litebus/core'
import type { StepRecord } from '@litebus/core/adapter'
import { abortCodes, isAbortedStep, keyText } from '@litebus/core/internal'
import { keepIdentity } from '../../../errors/error-identity.ts'
import { watchLostClasses } from '../../../errors/lost-classes.ts'
import { checkTimeout } from '../calls/arguments.ts'
import { runAttempts } from '../calls/attempts.ts'
import type { Call, StepOutcome } from '../engine/call.ts'
import { invalidStep, RunEnd } from '../engine/run-end.ts'
import type { RunScope } from '../scope/run-scope.ts'
import type { ChildrenCall, ChildrenPlan, StepRules } from '../calls/step-rules.ts'
import { causesOf, failuresOf, stepError, type StoredFailure } from '../definition/step-error.ts'
import type { NewStep } from '../log/step-log.ts'
import type { WorkflowChildOptions } from '../definition/workflow-types.ts'

/** Creates the rules for one run. */
export function workflowRules<TTransaction>(scope: RunScope<TTransaction>): StepRules<TTransaction> {
  const { run, log, job, obstacles } = scope
  /**
   * The function may use a step name again after that step has failed for good, and the new call is stored as
   * `name #2`. `failedCalls` counts the failures per name, and `givenNames` maps each stored name back to the
   * name that the function passed.
   */
  const [failedCalls, givenNames] = [new Map<string, number>(), new Map<string, string>()]
  const failed = new Map<unknown, NewStep>()
  const kept = new Set<string>()
  /**
   * `cancelledCalls` has the names of the calls that were aborted because the job was cancelled. The function
   * learns of the cancellation when the first of these calls rejects. `earlierCalls` has the names of all calls
   * that the function made before that moment.
   */
  const [cancelledCalls, earlierCalls] = [new Set<string>(), new Set<string>()]
  const knowsOfCancellation = (): boolean =>
    [...cancelledCalls].some((name) => run.outcomes.hasDelivered(name))
  let keeping: Promise<void> | undefined
  const fail = (step: NewStep, { position, fields }: StoredFailure): StepOutcome<never> => {
    const given = givenNames.get(step.name) ?? step.name
    const error = stepError(given, fields, scope.errors, (copy) => {
      watchLostClasses(copy, scope.errors, (className) => {
        run.refuse(() => obstacles.holdUnlistedClass(className))
      })
    })
    failedCalls.set(given, (failedCalls.get(given) ?? 0) + 1)
    failed.set(error, step)
    return { position, error }
  }
  const abortOf = (step: StepRecord): StepOutcome<never> => {
    const { name, position, failureCode: code } = step
    if (code === abortCodes.byCancellation) cancelledCalls.add(name)
    const reason = code === abortCodes.byCancellation ? 'its job is cancelled' : 'its signal has aborted'
    return fail(step, {
      position,
      fields: { name: 'AbortError', code, message: `the call "${name}" has ended, because ${reason}` },
    })
  }
  const isCancellation = (step: NewStep): boolean =>
    isAbortedStep(step) && step.failureCode === abortCodes.byCancellation
  /**
   * Returns true if a new call comes from a parallel branch that cannot know that the step named `failure` has
   * failed. A call after a failure normally counts as a possible compensation, but a call from such a branch does
   * not.
   *
   * Such calls occur with `Promise.all`: one failed step ends the workflow's function, while the other branches
   * keep running. All of these conditions must hold:
   *
   * - The function has already ended with the error of the failed step.
   * - The call is not a direct reaction to the failure. (`follows` names the call whose outcome the function got
   *   last.)
   * - The call does not have `mustFinish: true`, which cleanup steps use.
   * - The failed step's promise was awaited at most once, so no other branch has got its error.
   * - No call was aborted. (An abort might have told this branch of the failure.)
   */
  const isSibling = ({ mustFinish }: Call, follows: string | undefined, failure: string): boolean =>
    run.cause === 'failed' &&
    run.failedStep === failure &&
    follows !== failure &&
    mustFinish !== true &&
    !run.outcomes.isShared(failure) &&
    log.namesOf(isAbortedStep).length === 0
  return {
    resolve(given) {
      const calls = failedCalls.get(given) ?? 0
      // Chooses the name under which the call is stored. If a step `pay` has failed for good and is called again, the
      // calls are stored as `pay`, `pay #2`, and so on.
      //
      // The exception is a job that began under a resumable handler. Such a handler stores all failures of `pay` in a
      // single record named `pay`. If that record holds three failures, the first three calls use the name `pay`, and
      // each gets one of the stored failures.
      const isFirst = calls === 0 || calls < failuresOf(log.find(given)).length
      const name = isFirst ? given : `${given} #${String(calls + 1)}`
      givenNames.set(name, given)
      if (!knowsOfCancellation()) earlierCalls.add(name)
      const stored = log.find(name)
      if (stored !== undefined && isAbortedStep(stored)) return { name, failure: abortOf(stored) }
      const failure = failuresOf(stored)[isFirst ? calls : 0]
      return { name, failure: stored && failure && fail(stored, failure) }
    },
    beforeStep(call, follows) {
      const seen = log
        .namesOf(
          ({ name, hasFailures }) =>
            hasFailures === true && !kept.has(name) && run.outcomes.hasDelivered(name),
        )
        .filter((name) => !isSibling(call, follows, name))
      for (const name of seen) kept.add(name)
      if (seen.length > 0) keeping = Promise.resolve(keeping).then(() => job.keepFailures(seen))
      return keeping
    },
    async runStep(step, given, call) {
      const end = await runAttempts(scope, step, given, call)
      return 'failure' in end ? fail(end.step, end.failure) : end
    },
    async abort(step, { isNew }, code) {
      const follows = step.follows === undefined ? undefined : log.latest(step.follows)
      if (isNew && code === abortCodes.byCancellation && follows !== undefined && isCancellation(follows))
        obstacles.warnOfLoss(
          'a cancelled workflow has made a call after it got JOB_CANCELLED, and that call is aborted too: if it cleans up, set mustFinish: true on it',
          { step: step.name },
        )
      // An aborted step is stored with `endedAt` and without `hasFailures`, so that a redrive does not retry
      // it.
      const value = step.kind === 'children' ? step.value : undefined
      const end = {
        endedAt: scope.clock.now(),
        failureCode: code,
        hasFailures: undefined,
        dueAt: undefined,
        value,
      }
      return abortOf(await log.save({ ...step, ...end }))
    },
    failChild: (step, fields) => fail(step, { position: step.position, fields: { ...fields } }),
    planChildren,
    staysFailed: (step) =>
      [...failed.values()].some((one) => one.name === step && !isAbortedStep(one)) &&
      log.namesOf(({ name, hasFailures }) => hasFailures === true && !kept.has(name)).length === 0,
    async conclude(running) {
      try {
        const result = await running
        const waits = run.cause === 'waiting' ? run.waitingSteps.map((name) => log.latest(name)?.kind) : []
        if (run.cause === 'succeeded') await afterSuccess(scope)
        // With `onWait: 'releaseKey'`, a job that waits for a sleep, a signal or children now lets the later messages
        // of its ordering key run. If any step is waiting for a retry, the job keeps its key, even if a sleep is
        // waiting too.
        else if (waits.length > 0 && !waits.includes('step')) await job.releaseKey()
        return result
      } catch (error) {
        const step = failed.get(causesOf(error).find((one) => failed.has(one)))
        if (step === undefined) return await RunEnd.failed(error).outcome()
        if (isCancellation(step)) return await endAsCancelled(scope, step)
        const redrive =
          step.hasFailures === true && !kept.has(step.name)
            ? 'a redrive tries it again'
            : `${isAbortedStep(step) ? 'that is final' : 'a later step may have compensated it'}, so a redrive does not repeat it`
        const dropped =
          run.droppedStep === undefined ? '' : `, and "${run.droppedStep}" of another branch is unfinished`
        const end = isAbortedStep(step)
          ? 'was aborted'
          : `has failed${step.kind === 'step' ? ` at attempt ${String(step.attempts ?? 1)}` : ''}`
        const reason = `${String(error)}; the step "${step.name}" ${end}${dropped}; ${redrive}`
        keepIdentity(scope.context, error)
        return reject({ code: step.failureCode ?? 'STEP_FAILED', reason })
      } finally {
        if (run.droppedStep !== undefined)
          obstacles.warnOfLoss(
            'a workflow has ended while another branch had a step left, which will not run: set mustFinish to true or false on that call, or await its branch',
            { step: run.droppedStep },
          )
        if (run.droppedRetry !== undefined)
          obstacles.warnOnce(
            'a workflow has ended while a step with mustFinish: false had a retry left, which will not run: if that step has to be retried, remove the option',
            { messageId: job.id, step: run.droppedRetry },
          )
        if (knowsOfCancellation()) warnOfLateSteps(scope, earlierCalls)
      }
    },
  }
}

/**
 * Warns of each step that began before the job was cancelled, and succeeded only after the function had ended.
 * The function's cleanup cannot have undone the effect of such a step. This happens with `Promise.all`, which
 * rejects at the cancellation without waiting for a parallel step with `mustFinish: true`.
 *
 * The warning is logged only in the job's last run. Every run replays the stored value of the step, so the warning
 * would otherwise be repeated.
 */
function warnOfLateSteps<TTransaction>(
  { run, log, obstacles }: RunScope<TTransaction>,
  earlierCalls: ReadonlySet<string>,
): void {
  if (run.cause !== 'succeeded' && run.cause !== 'failed') return
  for (const step of run.outcomes.lateValues) {
    const { kind, hasFailures } = log.latest(step) ?? {}
    if (earlierCalls.has(step) && (kind === 'step' || (kind === 'children' && hasFailures !== true)))
      obstacles.warnOfLoss(
        'a step from before a cancellation has succeeded after its workflow had ended, so no cleanup has seen its effect: undo it by hand if necessary, and await the branches with Promise.allSettled before the cleanup',
        { step },
      )
  }
}

/** After the function has succeeded, cancels its unfinished children. */
async function afterSuccess<TTransaction>({ log, job }: RunScope<TTransaction>): Promise<void> {
  if (log.namesOf(({ kind, endedAt }) => kind === 'children' && endedAt === undefined).length > 0)
    await job.cancelChildren()
}

/**
 * Ends the job as cancelled, and warns of steps that failed after the cancellation. `Promise.all` rejects
 * with only the first error, so a failed cleanup in another branch would otherwise go unnoticed.
 */
async function endAsCancelled<TTransaction>(
  scope: RunScope<TTransaction>,
  cancelled: NewStep,
): Promise<unknown> {
  const { log, job, obstacles } = scope
  const { position: cancelledAt = 0 } = log.latest(cancelled.name) ?? {}
  for (const step of log.namesOf((one) => failuresOf(one).some(({ position }) => position > cancelledAt)))
    obstacles.warnOfLoss(
      'a step has failed after a cancellation, but its job ends as cancelled: if it is a cleanup, repeat it by hand, and await the branches with Promise.allSettled',
      { step },
    )
  return job.endAsCancelled()
}

/**
 * Decides how the children of a step are sent. The id of each child is derived from the parent's id, the step name,
 * and the child's `key`, or its payload if there is no `key`.
 *
 * In a rerun, the parent can have the same `messageId` as before. Its children would then get their old ids, and the
 * store would drop them as duplicates instead of running them. So `rerunId` is appended to the step name, which gives
 * the children new ids.
 */
function planChildren(
  name: string,
  { messages, options: given }: ChildrenCall,
  rerunId: string | undefined,
): ChildrenPlan {
  const { key, timeoutMs, ...options } = { ...(given as WorkflowChildOptions) }
  // These two options apply to the call, and are not options of a send.
  delete options.mustFinish
  delete options.signal
  const sendKeys = messages.map((message) => keyText(typeof key === 'function' ? key(message) : key))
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
