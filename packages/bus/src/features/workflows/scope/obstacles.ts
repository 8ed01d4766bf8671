/*
 * Handles the conditions that keep a run from continuing although no step has failed, such as a store outage, or
 * workflow code that no longer matches the stored steps.
 */
import { postpone, type Clock, type HandlerContext, type LogFields, type Logger } from '@litebus/core'
import { errorFields, createLogThrottle, type DatabaseCondition, type Hold } from '@litebus/core/adapter'
import { isolateLogger, missingKeyOf, withWiring } from '@litebus/core/internal'
import { deploymentDelayMs, hasCondition } from '@litebus/processing/internal'
import type { BusPlan } from '../../../plan/plan.ts'
import { unchosenWait } from './ordering-key.ts'
import type { Change } from '../engine/replay.ts'
import { RunEnd } from '../engine/run-end.ts'
import type { Grace } from '../engine/run.ts'

const unavailableMs = 1000
const maxLateMessages = 10_000

/** What the runs of one bus remember together. */
export class ObstacleMemory {
  readonly logger: Logger
  readonly throttle: ReturnType<typeof createLogThrottle>
  readonly once: ReturnType<typeof createLogThrottle>
  /** The extra time for the next run of each message whose last run has ended too early. */
  readonly late: Map<string, Grace> = new Map()

  constructor({ clock, logger }: { readonly clock: Clock; readonly logger: Logger }) {
    this.logger = isolateLogger(logger)
    this.throttle = createLogThrottle(clock)
    this.once = createLogThrottle(clock, Number.POSITIVE_INFINITY)
  }
}

/**
 * Reacts to the problems of one run other than a failed step, such as a store outage or a change to the workflow's code.
 * Each method logs a warning, or returns a `RunEnd` that postpones the run's message.
 */
export class Obstacles<TTransaction> {
  readonly #plan: BusPlan<TTransaction>
  readonly #memory: ObstacleMemory
  readonly #id: string
  readonly #contractName: string
  readonly #createdAt: Date
  /** The extra time that `onLate` has left for this run. */
  readonly grace: Grace | undefined

  /** `id` is that of the message's inbox row. */
  constructor(
    plan: BusPlan<TTransaction>,
    memory: ObstacleMemory,
    id: string,
    context: HandlerContext<TTransaction>,
  ) {
    this.#plan = plan
    this.#memory = memory
    this.#id = id
    this.#contractName = context.contract.name
    this.#createdAt = context.createdAt ?? new Date(0)
    this.grace = memory.late.get(id)
  }

  readonly warn = (text: string, fields?: LogFields): void => {
    if (this.#memory.throttle(this.#contractName + text) > 0) this.#log(text, fields)
  }

  /** Like `warn`, but logs each text only once per contract. */
  readonly warnOnce = (text: string, fields?: LogFields): void => {
    if (this.#memory.once(this.#contractName + text) > 0) this.#log(text, fields)
  }

  /**
   * Warns that a workflow has left something undone, such as a cleanup step that never ran.
   * Unlike `warn`, this is not throttled, so that the log names each message that may need a repair.
   */
  warnOfLoss(text: string, fields: LogFields): void {
    this.#log(text, { messageId: this.#id, ...fields })
  }

  readonly warnOfChange = ({ step, instead }: Change): void => {
    this.warnOfLoss(
      "a workflow has changed while this job was in flight, and goes on without calling a stored step, so an effect may repeat or come too late: raise revision and keep the former path for earlier jobs, and remove onChange: 'warn' to hold such jobs",
      { storedStep: step, ...(instead !== undefined && { newStep: instead }) },
    )
  }

  /** Logs an error that is not the fault of the message, and postpones the message. */
  readonly unavailable = (error: unknown): RunEnd => {
    if (error instanceof RunEnd) return error
    if (missingKeyOf(error) !== undefined)
      return new RunEnd(() => withWiring(postpone({ afterMs: unavailableMs }), { keyError: error }))
    const text = 'Its handler cannot reach its steps or open a transaction.'
    return this.#hold(
      unavailableMs,
      { kind: 'noTransaction', text, remedy: 'Check the database and the pool size.' },
      errorFields(error),
    )
  }

  /**
   * Awaits an operation of the store. If the operation fails, the run ends, and the message is postponed
   * without using an attempt.
   */
  readonly reach = <T>(call: T): Promise<Awaited<T>> =>
    Promise.resolve(call).catch((error: unknown) => Promise.reject(this.unavailable(error)))

  /** Whether the storage takes an error for this condition of its database. */
  readonly hasCondition = (error: unknown, condition: DatabaseCondition): boolean =>
    hasCondition(this.#plan.storage.inbox, error, condition)

  /**
   * Called if a run turns out to have ended too early. The engine cannot see an `await` outside a step, such as a
   * `fetch`, so it may end the run and postpone the message while that `fetch` is pending. It notices the mistake
   * when the workflow's function continues afterwards.
   *
   * Makes the message due again, and remembers `grace` for the message's next run in this process. `grace` is extra
   * time for which that run stays alive, so that the awaited work can finish. `run.ts` has an example.
   */
  readonly onLate = (grace: Grace): void => {
    this.warn(
      'a handler awaited other work outside a step while a sleep, signal or child was waiting, so it has to run again: move that work into a step',
    )
    const { late } = this.#memory
    const [oldest = this.#id] = late.set(this.#id, grace).keys()
    if (late.size > maxLateMessages) late.delete(oldest)
    this.#plan.storage.steps.workflows.wake(this.#id).catch(this.unavailable)
  }

  /** A transaction that sends a signal to a job holds a lock on that job until it commits or rolls back. */
  locked(): RunEnd {
    return this.#hold(unavailableMs, {
      kind: 'openSender',
      text: 'The sender of a signal has not committed yet.',
      remedy: 'It continues within a second of that commit.',
    })
  }

  /** Holds the job for a signal or child result whose contract `version` is newer than this instance knows. */
  needsVersion(contractName: string, version: number): RunEnd {
    return this.#untilDeployment({
      kind: 'newerVersion',
      text: `Its workflow cannot read version ${String(version)} of ${contractName}.`,
      remedy:
        'Deploy the workflow with that version. If a signal has a wrong version, rerun the job from its step, and renew that step (--renew).',
    })
  }

  /** Holds the job until an instance has this later revision of the workflow. */
  needsRevision(revision: number): RunEnd {
    return this.#untilDeployment({
      kind: 'revision',
      text: `It has begun with revision ${String(revision)} of its workflow, and this instance has an earlier one.`,
      remedy: 'Deploy the workflow with that revision.',
    })
  }

  /** Holds the job until an instance has a version of the function that calls the job's stored steps. */
  readonly holdChanged = ({ step, instead }: Change): RunEnd =>
    this.#untilDeployment({
      kind: 'changedWorkflow',
      text: `Its workflow has changed: it does not call the stored step "${step}"${instead === undefined ? '' : `, but "${instead}"`}.`,
      remedy:
        'Deploy a function that keeps its former path for this context.revision, or roll the release back.',
    })

  /** Holds the job because a stored step has become another kind of call. */
  holdRedefined(step: string, stored: string, found: string): RunEnd {
    return this.#untilDeployment({
      kind: 'changedWorkflow',
      text: `Its workflow has changed: "${step}" is stored as ${stored}, but is now ${found}.`,
      remedy:
        "Deploy a function that makes the stored call for this job; onChange: 'warn' does not release it. Choose the call by context.revision, or by context.messageId if jobs of one revision have stored different calls.",
    })
  }

  /** Holds the job until its workflow has `onWait`. */
  holdUnchosenWait(): RunEnd {
    return this.#untilDeployment(unchosenWait)
  }

  /** Holds the job until its workflow lists this class in `errors`. */
  holdUnlistedClass(className: string): RunEnd {
    return this.#untilDeployment({
      kind: 'unlistedClass',
      text: `Its workflow ${Object.isExtensible(Error) ? 'tests' : 'may test'} the error of a step or child with instanceof ${className}, but the stored copy of that error lacks the class.`,
      remedy: `Give the workflow the option errors: { ${className} }, or errors: {} if that test may be false. If that name is minified, keep it as the key: errors: { ${className}: YourClass }.`,
    })
  }

  #log(text: string, fields?: LogFields): void {
    this.#memory.logger.warn(text, { contractName: this.#contractName, ...fields })
  }

  #hold(afterMs: number, reason: Hold, fields?: LogFields): RunEnd {
    this.warn(`a message with steps waits. ${reason.text} ${reason.remedy}`, {
      messageId: this.#id,
      ...fields,
    })
    return new RunEnd(() => ({ ...postpone({ afterMs }), hold: { ...reason, detail: 'unclaimed' } }))
  }

  #untilDeployment(reason: Hold): RunEnd {
    return this.#hold(deploymentDelayMs(this.#createdAt, this.#plan.options.clock.now()), reason)
  }
}
