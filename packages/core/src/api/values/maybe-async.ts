/*
 * Runs a generator like an async function, but synchronously until it yields a promise. A write has to reach its store
 * before the caller can end its transaction, so it must not wait unless a schema or serializer is asynchronous.
 */
import { types } from 'node:util'

/** Work that may have to wait. */
export type Work<T> = Generator<Promise<unknown>, T, unknown>

/** The counterpart of `await`, used as `yield* wait(value)`. */
export function* wait<T>(value: T | Promise<T>): Work<T> {
  return types.isPromise(value) ? ((yield value) as T) : value
}

/** Runs the work. Until it waits, an error is thrown instead of rejecting. */
export function runWork<T>(
  work: Work<T>,
  next: IteratorResult<Promise<unknown>, T> = work.next(),
): T | Promise<T> {
  if (next.done === true) return next.value
  return next.value.then(
    (value) => runWork(work, work.next(value)),
    (error: unknown) => runWork(work, work.throw(error)),
  )
}

/** Avoids `instanceof Promise`, because handlers may return the promises of other libraries. */
export function isPromiseLike(value: unknown): value is PromiseLike<unknown> {
  return typeof (value as Partial<PromiseLike<unknown>> | null | undefined)?.then === 'function'
}

/**
 * Like `value.then(next)`, but calls `next` synchronously if `value` is not a promise. Writers use this instead of
 * `await`, so that a write reaches the store before the application gets a chance to end its transaction.
 */
export function andThen<T, R>(value: T | Promise<T>, next: (value: T) => R | Promise<R>): R | Promise<R> {
  return value instanceof Promise ? value.then(next) : next(value)
}
