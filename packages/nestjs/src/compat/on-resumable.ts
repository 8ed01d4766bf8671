import type { JobContract, MessageContract } from '@litebus/core'
import { decorator, type HandlerDecorator, type OnResumableOptions } from '../decorators.ts'

/** Makes a method the resumable handler of a job. It returns the result. @deprecated Use `OnWorkflow`. */
export function OnResumable<T, TReturned>(
  contract: JobContract<T, unknown, unknown, TReturned>,
  options?: OnResumableOptions,
): HandlerDecorator<T, TReturned>
/** Makes a method a handler with steps. It is called with the payload and a `ResumableContext`. @deprecated Use `OnWorkflow`. */
export function OnResumable<T>(
  contract: MessageContract<T>,
  options?: OnResumableOptions,
): HandlerDecorator<T>
export function OnResumable<T>(
  contract: MessageContract<T>,
  options?: OnResumableOptions,
): HandlerDecorator<T> {
  return decorator({ isBatch: false, steps: 'resumable', options: { ...options, contract } })
}
