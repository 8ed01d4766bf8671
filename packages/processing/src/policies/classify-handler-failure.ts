import { isLiteBusError, type FailureClassifier, type Failure } from '@litebus/core'
import {
  isTransactionEndedByHandler,
  classifyFailure,
  nonRetryableCategories,
  unwrapException,
} from '@litebus/core/internal'

/**
 * Classifies an error thrown by application code while handling a message. LiteBus errors that are permanent when
 * decoding a message are retryable here: an unregistered contract or a wrong option is a fault of the service, and
 * would otherwise dead-letter a whole inbox on the first attempt.
 */
export function classifyHandlerFailure(error: unknown, custom?: FailureClassifier): Failure {
  const failure = classifyFailure(error, custom)
  if (!nonRetryableCategories.has(failure.category) || isTransactionEndedByHandler(error)) return failure
  const ours = classifyFailure(error)
  const isOurs = isLiteBusError(unwrapException(error)) && ours.category === failure.category
  return isOurs && ours.code === failure.code ? { category: 'UNKNOWN', code: failure.code } : failure
}
