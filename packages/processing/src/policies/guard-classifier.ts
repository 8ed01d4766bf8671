import type { Clock, Logger, FailureClassifier, Failure } from '@litebus/core'
import { createLogThrottle } from '@litebus/core/adapter'
import { errorType, ignoreRejection, isFailure } from '@litebus/core/internal'

/**
 * Wraps an application's classifier: if it throws, or returns anything but a failure with a known category, the default
 * classifier decides. Such faults are logged at most every 10 s.
 */
export function guardClassifier(
  classifier: FailureClassifier | undefined,
  { logger, clock }: { readonly logger: Logger; readonly clock: Clock },
): FailureClassifier | undefined {
  if (classifier === undefined) return undefined
  const throttle = createLogThrottle(clock)
  const fault = (error: string): void => {
    const count = throttle()
    if (count > 0)
      logger.error('the failure classifier failed; using the default classifier', { error, count })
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
