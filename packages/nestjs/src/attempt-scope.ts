import type { SendMiddleware } from '@litebus/bus'
import type { Clock, HandlerResult, HandlerReturn, Logger, TransactionalWriteOptions } from '@litebus/core'
import { commitOf, createTransactionScope } from '@litebus/processing/internal'

type SendDefaults = Pick<TransactionalWriteOptions<unknown>, 'from' | 'transaction'>

/** Makes the injected bus send like a handler's context, in every provider that the handler calls. */
export interface AttemptScope {
  /** Runs a handler whose sends get these options, unless they have their own. */
  run(defaults: SendDefaults, transaction: unknown, handle: () => HandlerReturn): Promise<HandlerResult>
  readonly middleware: SendMiddleware<unknown>
}

/** Creates the scope of one bus. */
export function createAttemptScope(clock: Clock, logger: Logger, hasHost: boolean): AttemptScope {
  const scope = createTransactionScope<SendDefaults>(clock, logger)
  return {
    async run(value, transaction, handle) {
      // A handler without a transaction rolls nothing back, however it ends.
      const { promise: ended, resolve } = Promise.withResolvers<boolean>()
      try {
        return (await scope.run(
          { value, committed: commitOf(transaction) ?? ended },
          handle,
        )) as HandlerResult
      } finally {
        resolve(true)
      }
    },
    middleware({ options }, next) {
      const write = (defaults: SendDefaults | undefined) => next({ ...defaults, ...options })
      // Without a host, the bus itself guards the writes of a handler's context.
      const isGuarded = options.transaction !== undefined || (!hasHost && options.from !== undefined)
      return isGuarded ? write(scope.current()) : scope.join(write)
    },
  }
}
