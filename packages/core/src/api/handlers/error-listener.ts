import { errorFields } from '../errors/error-type.ts'
import type { Failure } from '../../policies/failure.ts'
import type { Logger } from '../../ports/runtime/logger.ts'
import { ignoreRejection } from '../../util/time/ignore-rejection.ts'

/** The context passed to `onError` with the error; contains no payload data. */
export interface ErrorContext {
  /** Id of the message. */
  readonly messageId: string
  /** Its contract. */
  readonly contract: { readonly name: string; readonly version: number }
  /** 1-based attempt that failed. */
  readonly attempt: number
  /** How the error was classified. */
  readonly failure: Failure
  /** What happens next: another attempt, or none. */
  readonly next: 'retry' | 'deadLetter'
  /**
   * The name of the failed step, if a step of a workflow has failed. If this is set, `attempt` and `next`
   * refer to that step. Even if `next` is `deadLetter`, the workflow may catch the failure and continue.
   */
  readonly step?: string
  /** Tenant of the message. */
  readonly tenantId?: string
  /** Its correlation id. */
  readonly correlationId?: string
}

/** Receives each error that a handler or dispatcher threw, for error trackers such as Sentry. */
export type ErrorListener = (error: unknown, context: ErrorContext) => unknown

/** Wraps a listener: if it throws or rejects, the error is logged and does not affect the message. */
export function isolateErrorListener(
  listener: ErrorListener | undefined,
  logger: Logger,
): (error: unknown, context: ErrorContext) => void {
  const report = (error: unknown): void => {
    logger.error('onError failed', errorFields(error))
  }
  return (error, context) => {
    try {
      ignoreRejection(listener?.(error, context), report)
    } catch (thrown) {
      report(thrown)
    }
  }
}
