import { AsyncLocalStorage } from 'node:async_hooks'
import type { SendMiddleware } from '@litebus/bus'
import type { HandlerResult, HandlerReturn, TransactionalWriteOptions } from '@litebus/core'

type SendDefaults = Pick<TransactionalWriteOptions<unknown>, 'from' | 'transaction'>

/** Makes the injected bus send like a handler's context, in every provider that the handler calls. */
export interface AttemptScope {
  /** Runs a handler whose sends get these options, unless they have their own. */
  run(defaults: SendDefaults, handle: () => HandlerReturn): Promise<HandlerResult>
  readonly middleware: SendMiddleware<unknown>
}

/** Creates the scope of one bus. */
export function createAttemptScope(): AttemptScope {
  const current = new AsyncLocalStorage<{ defaults?: SendDefaults }>()
  return {
    async run(defaults, handle) {
      const attempt: { defaults?: SendDefaults } = { defaults }
      try {
        return (await current.run(attempt, handle)) as HandlerResult
      } finally {
        // Timers and connections that the handler has created keep its context.
        delete attempt.defaults
      }
    },
    middleware: ({ options }, next) => next({ ...current.getStore()?.defaults, ...options }),
  }
}
