import { isLiteBusError } from './litebus-error.ts'

/** The same in every copy of this package. */
const mark = Symbol.for('@litebus/store-not-reached')

/**
 * Marks a `StoreUnavailableError` whose statement was never sent, so that it cannot have been applied. Returns the
 * error.
 */
export function asStoreNotReached(error: unknown): unknown {
  if (isLiteBusError(error, 'STORE_UNAVAILABLE')) Reflect.defineProperty(error, mark, { value: true })
  return error
}

/** Whether an error has that mark. The outcome of any other `StoreUnavailableError` is unknown. */
export function isStoreNotReached(error: unknown): boolean {
  return isLiteBusError(error, 'STORE_UNAVAILABLE') && mark in error
}
