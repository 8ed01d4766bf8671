import type { ErrorContext, Logger } from '@litebus/core'
import { createLogThrottle } from '@litebus/core/adapter'
import type { Feature } from '../background/feature.ts'
import type { BusPlan } from '../plan/plan.ts'

/** A failed attempt on a test bus. */
export interface TestHandlerError extends ErrorContext {
  /** What the handler threw, as `onError` gets it. */
  readonly error: unknown
}

const maxErrors = 10_000

/** Makes each group record its errors, and log the first one of each contract, before it calls its own `onError`. */
export function recordErrors<TTransaction>(
  { options }: BusPlan<TTransaction>,
  logger: Logger,
): Feature<TTransaction> & { readonly errors: readonly TestHandlerError[] } {
  const errors: TestHandlerError[] = []
  const once = createLogThrottle(options.clock, Number.POSITIVE_INFINITY)
  return {
    errors,
    workerOptions: (group) => ({
      onError(error, context) {
        const { name: contractName } = context.contract
        if (errors.length < maxErrors) errors.push({ ...context, error })
        if (once(contractName) > 0)
          logger.warn('a handler failed on the test bus: bus.handlerErrors() lists the errors', {
            contractName,
            stack: (Object(error) as Partial<Error>).stack,
          })
        return (group.options.onError ?? options.onError)?.(error, context)
      },
    }),
  }
}
