/* Keeps the work of a step from swallowing the error with which the engine has refused its code. */
import { AsyncLocalStorage } from 'node:async_hooks'
import type { RunEnd } from './run-end.ts'

/** The attempt of a step whose work is calling. `WorkflowRun.refuse` marks it. */
export const callingAttempt: AsyncLocalStorage<{ refusal?: RunEnd }> = new AsyncLocalStorage()

/** Calls the work of a step. If that is refused, its value or error does not count, and this throws the refusal. */
export function unlessRefused<T>(work: () => Promise<T>): Promise<T> {
  const attempt: { refusal?: RunEnd } = {}
  return callingAttempt.run(attempt, work).finally(() => {
    if (attempt.refusal !== undefined) throw attempt.refusal
  })
}
