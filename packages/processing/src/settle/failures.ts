import type { ErrorContext, Failure, Clock, TimeoutBudgetOptions } from '@litebus/core'
import {
  classifyHandlerFailure,
  failureOfResult,
  nonRetryableCategories,
  createTimeoutBudget,
  type TimeoutBudget,
} from '@litebus/core/adapter'
import {
  isPostponed,
  reasonOfResult,
  processWide,
  type AttemptDecision,
  type FailedAttempt,
} from '@litebus/core/internal'
import { mergeBackoff, delayOf } from './retry-policy.ts'
import type { HeldWork } from '../held-work.ts'
import type { RunnerOptions } from '../runner-options.ts'

/** What the failures of messages and of their steps have in common. */
export interface Failures {
  /** Whether a last attempt is followed by another run, because `timeoutBudget` allows no more final failures. */
  readonly keepsAlive: (work: HeldWork, failure: Failure) => boolean
  /** Passes an error to `onError`, and logs a retry. */
  readonly report: (work: HeldWork, error: unknown, facts: FailureFacts) => void
  /** See `StepAttempts.decide`. */
  readonly decideStep: (work: HeldWork, attempt: FailedAttempt) => AttemptDecision
}

type FailureFacts = Pick<ErrorContext, 'attempt' | 'failure' | 'next' | 'step'>

/** Creates them for one runner. */
export function createFailures(options: RunnerOptions, timeouts: TimeoutBudget | undefined): Failures {
  const keepsAlive: Failures['keepsAlive'] = ({ policy, envelope }, failure) => {
    if (policy.override?.timeoutBudget === false || timeouts?.applies(failure.category) !== true) return false
    if (timeouts.take()) return false
    options.onKeptAlive(envelope.message.id, failure)
    return true
  }
  const report: Failures['report'] = ({ envelope: { message } }, error, { next, ...facts }) => {
    if (error === undefined) return
    const { id: messageId, contractName: name, contractVersion: version, tenantId, correlationId } = message
    if (next === 'retry') options.errorLog.triedAgain({ messageId, contract: name, ...facts }, error)
    options.onError(error, {
      messageId,
      contract: { name, version },
      ...facts,
      next,
      ...(tenantId === undefined ? {} : { tenantId }),
      ...(correlationId === undefined ? {} : { correlationId }),
    })
  }
  return {
    keepsAlive,
    report,
    decideStep(work, { step, attempt, maxAttempts, backoff = {}, result, error }) {
      const policy = { ...work.policy, backoff: mergeBackoff(work.policy.backoff, backoff) }
      const { failure = classifyHandlerFailure(error, options.classifier), retryAfterMs } =
        failureOfResult(result) ?? {}
      const delayMs = delayOf(retryAfterMs, attempt, policy)
      if (isPostponed(result)) return { delayMs }
      const isRetried =
        !nonRetryableCategories.has(failure.category) &&
        (attempt < (maxAttempts ?? policy.maxAttempts) ||
          (maxAttempts === undefined && keepsAlive(work, failure)))
      options.metrics.stepFailed()
      const next = isRetried ? 'retry' : 'deadLetter'
      report(work, result === undefined ? error : (reasonOfResult(result) ?? failure.code), {
        step,
        attempt,
        failure,
        next,
      })
      return isRetried ? { failure, delayMs } : { failure }
    },
  }
}

interface BudgetOptions {
  readonly timeoutBudget: Required<TimeoutBudgetOptions> | undefined
  readonly timeoutBudgetKey?: object
  readonly clock: Clock
}

const timeoutBudgets = processWide('timeoutBudgets', () => new WeakMap<object, TimeoutBudget>())

/** The budget that an earlier processor with the same key has left, or else a full one. */
export function timeoutBudgetOf({
  timeoutBudget,
  timeoutBudgetKey = {},
  clock,
}: BudgetOptions): TimeoutBudget | undefined {
  if (timeoutBudget === undefined) return undefined
  const budget = timeoutBudgets.get(timeoutBudgetKey) ?? createTimeoutBudget(timeoutBudget, clock)
  timeoutBudgets.set(timeoutBudgetKey, budget)
  return budget
}
