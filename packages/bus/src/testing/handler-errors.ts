import { ArgumentError, type ErrorContext, type Logger } from '@litebus/core'
import { createLogThrottle } from '@litebus/core/internal'
import type { LiteBus } from '../bus-types.ts'
import type { Feature } from '../feature.ts'
import type { BusPlan } from '../plan.ts'

/** A failed attempt on a test bus. */
export interface TestHandlerError extends ErrorContext {
  /** What the handler threw, as `onError` gets it. */
  readonly error: unknown
}

/** A method of the test bus would break the applications' own implementations of its interface. */
export const errorsKey: unique symbol = Symbol.for('litebus.handlerErrors')

const maxErrors = 10_000

/**
 * The first 10 000 errors of the handlers of a test bus, oldest first, including those that a retry has overcome.
 *
 * @throws ArgumentError for another bus.
 */
export function handlerErrors<TTransaction>(bus: LiteBus<TTransaction>): TestHandlerError[] {
  const errors = (Object(bus) as { readonly [errorsKey]?: TestHandlerError[] })[errorsKey]
  if (errors !== undefined) return [...errors]
  throw new ArgumentError(
    'expected a bus from createTestBus, found another value; in NestJS, pass getTestBus(app)',
  )
}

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
          logger.warn('a handler failed on the test bus: handlerErrors(bus) lists the errors', {
            contractName,
            stack: (Object(error) as Partial<Error>).stack,
          })
        return (group.options.onError ?? options.onError)?.(error, context)
      },
    }),
  }
}
