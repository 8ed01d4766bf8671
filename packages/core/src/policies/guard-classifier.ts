import { errorType } from '../errors/error-type.ts'
import type { Clock } from '../ports/clock.ts'
import type { Logger } from '../ports/logger.ts'
import { ignoreRejection } from '../time/ignore-rejection.ts'
import type { FailureClassifier } from './classify-failure.ts'
import { isFailure, type Failure } from './failure.ts'

const repeatMs = 10_000

/**
 * Wraps an application's classifier: if it throws, or returns anything but a failure with a known category, the default
 * classifier decides. Such faults are logged at most every 10 s.
 */
export function guardClassifier(
  classifier: FailureClassifier | undefined,
  { logger, clock }: { readonly logger: Logger; readonly clock: Clock },
): FailureClassifier | undefined {
  if (classifier === undefined) return undefined
  let loggedAt = Number.NEGATIVE_INFINITY
  const fault = (error: string): void => {
    const now = clock.monotonic()
    if (now - loggedAt < repeatMs) return
    loggedAt = now
    logger.error('the failure classifier failed; using the default classifier', { error })
  }
  return (error): Failure | undefined => {
    let named: unknown
    try {
      named = classifier(error)
    } catch (thrown) {
      fault(errorType(thrown))
      return undefined
    }
    if (named === undefined || isFailure(named)) return named
    ignoreRejection(named)
    fault('UNKNOWN_CATEGORY')
    return undefined
  }
}
