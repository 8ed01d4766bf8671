import { AsyncLocalStorage } from 'node:async_hooks'

/** A value that all code of an asynchronous call can read, until that call ends. */
export interface CallScope<TValue> {
  /** Runs `work` with the value. */
  run<T>(value: TValue, work: () => T): Promise<Awaited<T>>
  /** The value of the surrounding `run`, unless that has ended. */
  get(): TValue | undefined
}

/** Creates a {@link CallScope}. Released versions of `@litebus/bus` and `@litebus/nestjs` import it. */
export function createCallScope<TValue>(): CallScope<TValue> {
  const current = new AsyncLocalStorage<{ value?: TValue }>()
  return {
    async run<T>(value: TValue, work: () => T): Promise<Awaited<T>> {
      const scope: { value?: TValue } = { value }
      try {
        return await current.run(scope, work)
      } finally {
        // Timers and connections that the work has created keep its context.
        delete scope.value
      }
    },
    get: () => current.getStore()?.value,
  }
}
