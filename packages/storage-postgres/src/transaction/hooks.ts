/* Replaces the methods with which a library begins and ends transactions, so that each handle gets a scope. */
import { InvalidOperationError } from '@litebus/core'
import type { Handle } from './foreign-handles.ts'
import type { TrackedScope } from './tracked-scope.ts'

/** A method of a library. */
export type Method = (this: Handle, ...values: unknown[]) => unknown

/** Marks an object whose methods are wrapped already. The instances of a wrapped class inherit it. */
const trackedKey = Symbol.for('litebus.tracksTransactions')

/** Whether {@link once} has wrapped this object or its class. */
export function isTracked(target: unknown): boolean {
  return (Object(target) as Handle)[trackedKey] === true
}

/** Wraps the methods of an object, unless they are wrapped already. Returns false if assignments to the object have no effect. */
export function once(target: object, wrapAll: (target: Handle) => void): boolean {
  if (!isTracked(target)) {
    wrapAll(target as Handle)
    Reflect.set(target, trackedKey, true)
  }
  return isTracked(target)
}

/** Replaces a method. An assignment, unlike a definition, passes through the proxies of `nestjs-cls`. */
export function wrap(target: object, name: string, around: (original: Method) => Method): void {
  const original = (target as Handle)[name]
  if (typeof original === 'function') Reflect.set(target, name, around(original as Method))
}

/** Calls `listener` with the receiver of each call of a method, before the method runs. */
export function before(target: object, name: string, listener: (receiver: Handle) => void): void {
  wrap(
    target,
    name,
    (original) =>
      function (...values) {
        listener(this)
        return original.apply(this, values)
      },
  )
}

/** Calls `listener` with the handle that an asynchronous method returns, before the caller of that method gets it. */
export function wrapResult(
  target: object,
  name: string,
  listener: (handle: Handle, values: readonly unknown[]) => void,
): void {
  wrap(
    target,
    name,
    (original) =>
      async function (...values) {
        const result = await original.apply(this, values)
        listener(Object(result) as Handle, values)
        return result
      },
  )
}

/** Lets a method call its callback through `around`, which gets the handle that the callback is about to get. */
export function wrapCallback(
  target: object,
  name: string,
  around: (handle: Handle, run: () => unknown) => unknown,
): void {
  wrap(
    target,
    name,
    (original) =>
      function (...values) {
        const at = values.findIndex((value) => typeof value === 'function')
        if (at === -1) return original.apply(this, values)
        const callback = values[at] as (...given: unknown[]) => unknown
        const wrapped = (handle: Handle): unknown => around(handle, () => callback(handle))
        return original.apply(this, values.with(at, wrapped))
      },
  )
}

/** The error for a handle whose end LiteBus cannot see. `line` is the code that tracks it. */
export function untracked(library: string, line: string): Error {
  return new InvalidOperationError(
    `expected a transaction whose end LiteBus can see, found an untracked one of ${library}: import trackTransactions from ` +
      `@litebus/storage-postgres, and write ${line} where you create that object, not on a proxy of it. Nothing was written`,
  )
}

/** How the callbacks of one method get their scopes. */
interface Tracking {
  /** The scope around a savepoint; undefined for a whole transaction. */
  outerOf(receiver: Handle, values: readonly unknown[]): TrackedScope | undefined
  /** Connects a handle with its scope, and returns that scope. For a whole transaction, it has to provide one. */
  attach(handle: Handle, savepoint: TrackedScope | undefined): TrackedScope
  /** Turns the result of a callback into what the library waits for. @defaultValue that result */
  workOf?(result: unknown, handle: Handle): unknown
}

/** Wraps a method that runs a callback in a transaction or savepoint, so that the end of the callback ends a scope. */
export function wrapBegin(target: object, name: string, tracking: Tracking): void {
  wrap(
    target,
    name,
    (begin) =>
      function (...values) {
        // The savepoint of postgres.js can also be a tagged template, whose values are no callbacks.
        const at = Array.isArray(values[0]) ? -1 : values.findIndex((value) => typeof value === 'function')
        if (at === -1) return begin.apply(this, values)
        const callback = values[at] as (...given: unknown[]) => unknown
        const start = (savepoint?: TrackedScope): Promise<unknown> => {
          let scope = savepoint
          const tracked = (handle: Handle, ...rest: unknown[]): Promise<unknown> => {
            scope = tracking.attach(handle, savepoint)
            const run = (): unknown => {
              const result = callback(handle, ...rest)
              return tracking.workOf?.(result, handle) ?? result
            }
            return endAfter(scope, () => (savepoint === undefined ? run() : savepoint.enter(run)))
          }
          const end = (how: 'returned' | 'failed'): void => {
            scope?.end(how)
            savepoint?.close()
          }
          return endWith(() => begin.apply(this, values.with(at, tracked)) as Promise<unknown>, end)
        }
        return tracking.outerOf(this, values)?.innermost().nest(start) ?? start()
      },
  )
}

/**
 * Calls `end` with the outcome of a step of a library, before the caller of that step learns it. A transaction can fail
 * although its callback does not, for example in its commit.
 */
export function endWith<T>(step: () => Promise<T>, end: (how: 'returned' | 'failed') => void): Promise<T> {
  let outcome: Promise<T>
  try {
    outcome = step()
  } catch (error) {
    end('failed')
    throw error
  }
  const observed = outcome.then(
    (result) => {
      end('returned')
      return result
    },
    (error: unknown) => {
      end('failed')
      throw error
    },
  )
  if (!('cancel' in outcome)) return observed
  // postgres.js 4 returns a promise with further methods, which a derived promise would lack. `signal` returns its promise.
  const { cancel, signal } = outcome as unknown as Readonly<Record<string, (given?: unknown) => unknown>>
  const withSignal = (given: unknown): Promise<T> => {
    signal?.(given)
    return observed
  }
  return Object.assign(observed, { cancel, signal: withSignal })
}

async function endAfter(scope: TrackedScope, work: () => unknown): Promise<unknown> {
  try {
    const result = await work()
    // A call in one of the next microtasks can still get ahead of the commit. The server's answer to the commit, after
    // which the connection may serve another transaction, cannot arrive before the next tick.
    process.nextTick(() => {
      scope.end('returned')
    })
    return result
  } catch (error) {
    scope.end('failed')
    throw error
  }
}
