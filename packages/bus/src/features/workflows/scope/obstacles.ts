/*
 * Handles the conditions that keep a run from continuing although no step has failed, such as a store outage, or
 * workflow code that no longer matches the stored steps.
 */
import { postpone, type HandlerContext, type LogFields } from '@litebus/core'
import { errorFields, type Hold, createLogThrottle } from '@litebus/core/adapter'
import { isolateLogger, missingKeyOf, withWiring } from '@litebus/core/internal'
import { deploymentDelayMs, hasCondition } from '@litebus/processing/internal'
import type { BusPlan } from '../../../plan/plan.ts'
import { unchosenWait } from './ordering-key.ts'
import type { Change } from '../engine/replay.ts'
import { RunEnd } from '../engine/run-end.ts'
import type { RunParts } from '../calls/step-rules.ts'
import type { Grace } from '../engine/run.ts'

const unavailableMs = 1000
const maxLateMessages = 10_000

/**
 * The functions with which a run reacts to problems other than a failed step, such as a store outage or a change to
 * the workflow's code. They postpone the run's message or log a warning.
 */
export interface Obstacles extends Pick<
  RunParts<unknown>,
  | 'reach'
  | 'hasCondition'
  | 'needsVersion'
  | 'holdRedefined'
  | 'holdUnchosenWait'
  | 'holdUnlistedClass'
  | 'warn'
  | 'warnOnce'
  | 'warnOfLoss'
> {
  /**
   * Logs an error that is not the fault of the message, and returns a `RunEnd` that postpones the message.
   */
  readonly unavailable: (error: unknown) => RunEnd
  /**
   * Called if a run turns out to have ended too early. The engine cannot see an `await` outside a step, such as a
   * `fetch`, so it may end the run and postpone the message while that `fetch` is pending. It notices the mistake
   * when the workflow's function continues afterwards.
   *
   * Makes the message due again, and remembers `grace` for the message's next run in this process. `grace` is extra
   * time for which that run stays alive, so that the awaited work can finish. `run.ts` has an example.
   */
  readonly onLate: (grace: Grace) => void
  readonly grace: Grace | undefined
  /**
   * Postpones a job that another transaction has locked. A transaction that sends a signal to a job holds a lock on
   * that job until it commits or rolls back.
   */
  readonly locked: () => RunEnd
  /** Postpones a job until an instance has this later revision of the workflow. */
  readonly needsRevision: (revision: number) => RunEnd
  /** Postpones a job until an instance has a version of the function that calls the job's stored steps. */
  readonly holdChanged: (change: Change) => RunEnd
  readonly warnOfChange: (change: Change) => void
}

/**
 * Returns a function that creates the {@link Obstacles} for one run, given the id of its inbox row and its
 * context.
 */
export function createObstacles<TTransaction>({
  options: { clock, logger },
  storage,
}: BusPlan<TTransaction>): (id: string, context: HandlerContext<TTransaction>) => Obstacles {
  const throttle = createLogThrottle(clock)
  const once = createLogThrottle(clock, Number.POSITIVE_INFINITY)
  const late = new Map<string, Grace>()
  return (id, { contract: { name: contractName }, createdAt = new Date(0) }) => {
    const warn = (text: string, fields?: LogFields): void => {
      if (throttle(contractName + text) > 0) isolateLogger(logger).warn(text, { contractName, ...fields })
    }
    const hold = (afterMs: number, reason: Hold, fields?: LogFields): RunEnd => {
      warn(`a message with steps waits. ${reason.text} ${reason.remedy}`, { messageId: id, ...fields })
      return new RunEnd(() => ({ ...postpone({ afterMs }), hold: { ...reason, detail: 'unclaimed' } }))
    }
    const unavailable = (error: unknown): RunEnd => {
      if (error instanceof RunEnd) return error
      if (missingKeyOf(error) !== undefined)
        return new RunEnd(() => withWiring(postpone({ afterMs: unavailableMs }), { keyError: error }))
      const text = 'Its handler cannot reach its steps or open a transaction.'
      return hold(
        unavailableMs,
        { kind: 'noTransaction', text, remedy: 'Check the database and the pool size.' },
        errorFields(error),
      )
    }
    const untilDeployment = (reason: Hold): RunEnd => hold(deploymentDelayMs(createdAt, clock.now()), reason)
    const holdChanged = (change: string, remedy: string): RunEnd =>
      untilDeployment({ kind: 'changedWorkflow', text: `Its workflow has changed: ${change}.`, remedy })
    return {
      warn,
      warnOnce(text, fields) {
        if (once(contractName + text) > 0) isolateLogger(logger).warn(text, { contractName, ...fields })
      },
      warnOfLoss(text, fields) {
        isolateLogger(logger).warn(text, { contractName, messageId: id, ...fields })
      },
      unavailable,
      hasCondition: (error, ...conditions) => hasCondition(storage.inbox, error, ...conditions),
      reach: (call) => Promise.resolve(call).catch((error: unknown) => Promise.reject(unavailable(error))),
      needsVersion: (name, version) =>
        untilDeployment({
          kind: 'newerVersion',
          text: `Its workflow cannot read version ${String(version)} of ${name}.`,
          remedy:
            'Deploy the workflow with that version. If a signal has a wrong version, rerun the job from its step, and renew that step (--renew).',
        }),
      locked: () =>
        hold(unavailableMs, {
          kind: 'openSender',
          text: 'The sender of a signal has not committed yet.',
          remedy: 'It continues within a second of that commit.',
        }),
      needsRevision: (revision) =>
        untilDeployment({
          kind: 'revision',
          text: `It has begun with revision ${String(revision)} of its workflow, and this instance has an earlier one.`,
          remedy: 'Deploy the workflow with that revision.',
        }),
      holdChanged: ({ step, instead }) =>
        holdChanged(
          `it does not call the stored step "${step}"${instead === undefined ? '' : `, but "${instead}"`}`,
          'Deploy a function that keeps its former path for this context.revision, or roll the release back.',
        ),
      holdRedefined: (step, stored, found) =>
        holdChanged(
          `"${step}" is stored as ${stored}, but is now ${found}`,
          "Deploy a function that makes the stored call for this job; onChange: 'warn' does not release it. Choose the call by context.revision, or by context.messageId if jobs of one revision have stored different calls.",
        ),
      holdUnchosenWait: () => untilDeployment(unchosenWait),
      holdUnlistedClass: (className) =>
        untilDeployment({
          kind: 'unlistedClass',
          text: `Its workflow ${Object.isExtensible(Error) ? 'tests' : 'may test'} the error of a step or child with instanceof ${className}, but the stored copy of that error lacks the class.`,
          remedy: `Give the workflow the option errors: { ${className} }, or errors: {} if that test may be false. If that name is minified, keep it as the key: errors: { ${className}: YourClass }.`,
        }),
      warnOfChange({ step, instead }) {
        isolateLogger(logger).warn(
          "a workflow has changed while this job was in flight, and goes on without calling a stored step, so an effect may repeat or come too late: raise revision and keep the former path for earlier jobs, and remove onChange: 'warn' to hold such jobs",
          {
            contractName,
            messageId: id,
            storedStep: step,
            ...(instead !== undefined && { newStep: instead }),
          },
        )
      },
      grace: late.get(id),
      onLate(grace) {
        warn(
          'a handler awaited other work outside a step while a sleep, signal or child was waiting, so it has to run again: move that work into a step',
        )
        const [oldest = id] = late.set(id, grace).keys()
        if (late.size > maxLateMessages) late.delete(oldest)
        storage.steps.workflows.wake(id).catch(unavailable)
      },
    }
  }
}
