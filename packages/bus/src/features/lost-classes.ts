/*
 * Notices when a workflow tests the copy of a step's error for a class that the original had, but the copy lacks.
 *
 * The copy has only the classes that the workflow lists in `errors`. A test for any other class of the original would be false, and
 * the workflow would skip its compensation. The test cannot be answered from the stored names, since two classes can have one name.
 *
 * `value instanceof Class` calls `Class[Symbol.hasInstance]`, which each class that extends `Error` inherits from it. So when a copy
 * first lacks a class, `Error` gets such a method. It answers as before for all values, and reports a false answer for a watched copy.
 */
import { processWide } from '@litebus/core/adapter'
import { findClass, type ErrorClass } from './error-classes.ts'
import { classNamesKey } from './error-identity.ts'

type OnTest = (className: string) => void

/** Calls `onTest` if a copy is tested for a class that it has lost. An empty list in `errors` says that no such test matters. */
export function watchLostClasses(
  copy: unknown,
  listed: readonly ErrorClass[] | undefined,
  onTest: OnTest,
): void {
  const { [classNamesKey]: names = [] } = copy as { readonly [classNamesKey]?: readonly string[] }
  if (listed?.length === 0 || names.every((name) => findClass([name], listed) !== undefined)) return
  processWide('watchedErrors', watchInstanceof).set(copy as object, (className) => {
    if (names.includes(className)) onTest(className)
  })
}

/** Whether {@link watchLostClasses} would notice a test for the class of this error. */
export function isWatchable(error: object): boolean {
  const type = Object(error.constructor) as typeof Error
  return (
    Object.prototype.isPrototypeOf.call(Error, type) && type[Symbol.hasInstance] === Error[Symbol.hasInstance]
  )
}

function watchInstanceof(): WeakMap<object, OnTest> {
  const watched = new WeakMap<object, OnTest>()
  const hasInstance = Error[Symbol.hasInstance]
  Reflect.defineProperty(Error, Symbol.hasInstance, {
    configurable: true,
    value(this: ErrorClass, value: object): boolean {
      if (hasInstance.call(this, value)) return true
      watched.get(value)?.(this.name)
      return false
    },
  })
  return watched
}
