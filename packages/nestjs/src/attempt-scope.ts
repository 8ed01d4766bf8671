import type { SendMiddleware } from '@litebus/bus'
import type { HandlerResult, HandlerReturn, TransactionalWriteOptions } from '@litebus/core'
import { createCallScope } from '@litebus/core/internal'

type SendDefaults = Pick<TransactionalWriteOptions<unknown>, 'from' | 'transaction'>

/** Makes the injected bus send like a handler's context, in every provider that the handler calls. */
export interface AttemptScope {
  /** Runs a handler whose sends get these options, unless they have their own. */
  run(defaults: SendDefaults, handle: () => HandlerReturn): Promise<HandlerResult>
  readonly middleware: SendMiddleware<unknown>
}

/** Creates the scope of one bus. */
export function createAttemptScope(): AttemptScope {
  const current = createCallScope<SendDefaults>()
  return {
    run: (defaults, handle) => current.run(defaults, handle) as Promise<HandlerResult>,
    middleware: ({ options }, next) => next({ ...current.get(), ...options }),
  }
}
