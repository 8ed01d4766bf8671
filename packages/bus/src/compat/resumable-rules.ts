/*
 * The rules of the deprecated resumable handler. The first error of a step reaches the handler, and the message is retried. If the
 * handler goes on to another step instead, that is taken for a compensation, and the failure is stored.
 */
import { isLiteBusError, reject, type HandlerContext } from '@litebus/core'
import { classifyFailure } from '@litebus/core/adapter'
import { executionOf, isRetryOrReject, isUnfinished, missingKeyOf } from '@litebus/core/internal'
import { RunEnd, StepResult } from '../features/workflows/run/run-end.ts'
import type { RunParts, StepRules } from '../features/workflows/run/run-parts.ts'
import {
  causesOf,
  failuresOf,
  plainFieldsOf,
  type StoredFailure,
} from '../features/workflows/definition/step-error.ts'
import type { NewStep, StepLog } from '../features/workflows/log/step-log.ts'
import { tryWork } from '../features/workflows/calls/step-work.ts'

/** Creates the rules for one run. */
export function resumableRules<TTransaction>(parts: RunParts<TTransaction>): StepRules<TTransaction> {
  const { run, log, context, contextOf, enter, warn } = parts
  const failures = new Failures(log)
  const entered = new Map<string, HandlerContext<TTransaction>>()
  const returned: string[] = []
  executionOf(context).failedSteps = () =>
    [...failures.names(), ...returned].map((name) => entered.get(name) ?? contextOf(name))
  return {
    resolve: (name) => ({ name, failure: failures.replay(log.find(name)) }),
    beforeStep: () => failures.store((error) => run.outcomes.hasReceived(error)),
    runStep(step, { work, isTransactional }) {
      const connection = { isLost: false }
      return tryWork(parts, step, isTransactional ? {} : undefined, (transaction) => {
        const own = contextOf(step.name, transaction)
        entered.set(step.name, own)
        return parts.watchConnections(
          () => (connection.isLost = true),
          () => enter('step', own, work),
        )
      }).catch(async (error: unknown) => {
        if (error instanceof StepResult) returned.push(step.name)
        if (error instanceof RunEnd || run.isInterrupted || connection.isLost || isOfStorage(error))
          throw error
        // After a serialization failure or a deadlock, the database asks to repeat the transaction.
        if (parts.hasCondition(error, 'conflict', 'deadlock')) throw error
        // The origin of this error is unknown: the step may have queried the storage's pool directly, or another database.
        // So the storage is asked whether it is the one that is down.
        const mayBeOutage = isDatabaseOutage(error) || parts.hasCondition(error, 'outage')
        if (mayBeOutage && (await parts.isStorageDown())) throw error
        return failures.note(step, error)
      })
    },
    // A rerun can keep the id of its message, but must not take the former children for its own.
    planChildren: (sender, { messages, options }, rerunId = '') => ({
      sender,
      sendKeys: messages.map((_, index) => rerunId + String(index)),
      options,
    }),
    waitsFor: isUnfinished,
    readsNewerResults: true,
    async conclude(running) {
      const result = await running.catch(async (error: unknown) => {
        const name = run.cause === 'failed' && !run.isInterrupted ? await failures.reopen(error) : undefined
        if (name === undefined) throw failures.originalOf(error)
        // The later steps may have compensated it, so only the handler or an operator may repeat it.
        return reject({
          code: 'STEP_FAILED',
          reason: `the handler went on after its step "${name}" had failed, and then threw; a redrive or retry repeats that step, even after a compensation; defineWorkflow retries a step before its error is thrown: ${String(error)}`,
        })
      })
      if (run.cause === 'failed' && isRetryOrReject(result) && result.kind === 'retry') {
        // Only `retry` repeats a step that may have had a fallback.
        if (result.isPostponed !== true) await failures.reopen()
        else if (failures.areAllReplayed())
          warn(
            'a handler went on after a failed step, so postpone does not repeat that step: to repeat it, return retry; to wait without it, call sleep',
          )
      }
      return result
    },
  }
}

/** Whether an error says nothing about the work of its step, so that the handler must not compensate it. */
function isOfStorage(error: unknown): boolean {
  return (
    isLiteBusError(error, 'STORE_UNAVAILABLE') ||
    isLiteBusError(error, 'DUPLICATE_IN_FLIGHT') ||
    missingKeyOf(error) !== undefined
  )
}

function isDatabaseOutage(error: unknown): boolean {
  const { category, code } = classifyFailure(error)
  return category === 'DEPENDENCY' && code.startsWith('SQLSTATE_')
}

interface Failure extends StoredFailure {
  readonly step: NewStep
  /** What the handler gets. It is a copy in the first run too, so that each run takes the same branch. */
  readonly error: Error
  readonly original?: unknown
  isStored: boolean
}

/** The failed steps of one run. A step that the handler has compensated must not succeed in a later run. */
class Failures<TTransaction> {
  readonly #log: StepLog<TTransaction>
  readonly #all: Failure[] = []
  #saved: Promise<void> | undefined

  constructor(log: StepLog<TTransaction>) {
    this.#log = log
  }

  /** The failure that an earlier run has stored for this call of a step. */
  replay(step: NewStep | undefined): Failure | undefined {
    if (step === undefined) return undefined
    const stored = failuresOf(step)[this.#of(step.name).length]
    return stored && this.#add({ ...stored, step, isStored: true })
  }

  /** Notes what the work of a step has thrown. */
  note(step: NewStep, original: unknown): Failure {
    const position = this.#log.nextPosition()
    return this.#add({ step, original, position, fields: plainFieldsOf(original), isStored: false })
  }

  /** Stores the failures that the handler has received. Further steps have to wait for that. */
  store(isReceived: (error: Error) => boolean): Promise<void> | undefined {
    const caught = this.#all.filter(({ isStored, error }) => !isStored && isReceived(error))
    for (const failure of caught) failure.isStored = true
    if (caught.length > 0) this.#saved = Promise.resolve(this.#saved).then(() => this.#save(caught))
    return this.#saved
  }

  /** Lets the step that has failed the handler run again, and those that failed later. In doubt, that is all of them. Returns the first stored one. */
  async reopen(thrown?: unknown): Promise<string | undefined> {
    const chain = causesOf(thrown)
    const { position: from = 0 } =
      this.#all.find(({ error }) => chain.includes(error)) ??
      this.#all.find(({ isStored }) => !isStored) ??
      {}
    const reopened = this.#all.filter(({ isStored, position }) => isStored && position >= from)
    for (const failure of reopened) failure.isStored = false
    // Otherwise the next run fails in the same way, and reopens them.
    await this.#save(reopened).catch(() => undefined)
    return reopened[0]?.step.name
  }

  /** Whether this run has failures, and all are those of earlier runs. */
  areAllReplayed(): boolean {
    return this.#all.length > 0 && !this.#all.some((one) => 'original' in one)
  }

  /** The steps that have failed, and have not succeeded since. */
  names(): string[] {
    return [...new Set(this.#all.map(({ step }) => step.name))].filter((name) => !this.#log.hasEnded(name))
  }

  /** Retry policies and logs get the error as the step has thrown it. */
  originalOf(thrown: unknown): unknown {
    return this.#all.find(({ error }) => error === thrown)?.original ?? thrown
  }

  #add(given: Omit<Failure, 'error'>): Failure {
    const failure = { ...given, error: Object.assign(new Error(), given.fields) }
    this.#all.push(failure)
    return failure
  }

  #of(name: string): Failure[] {
    return this.#all.filter(({ step }) => step.name === name)
  }

  async #save(changed: readonly Failure[]): Promise<void> {
    for (const [name, step] of new Map(changed.map((one) => [one.step.name, one.step]))) {
      // A later call with this name has succeeded.
      if (this.#log.hasEnded(name)) continue
      const kept = this.#of(name).flatMap(({ isStored, position, fields }) =>
        isStored ? { position, fields } : [],
      )
      await this.#log.save({ ...step, value: JSON.stringify(kept) })
    }
  }
}
