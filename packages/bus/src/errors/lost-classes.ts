/*
 * Notices when a workflow tests the copy of a step's error for a class that the original had, but the copy lacks.
 *
 * The copy has only the classes that the workflow lists in `errors` or `finalErrors`. A test for any other class of the original would be false, and
 * the workflow would skip its compensation. The test cannot be answered from the stored names, since two classes can have one name.
 *
 * `value instanceof Class` calls `Class[Symbol.hasInstance]`, which each class that extends `Error` inherits from it. So when a copy
 * first lacks a class, `Error` gets such a method. It answers as before for all values, and reports a false answer for a watched copy.
 */
import type { ErrorClass } from '@litebus/core'
import { processWide } from '@litebus/core/adapter'
import { findClass, type KnownErrors } from './error-classes.ts'
import { classNamesKey, type Marked } from './error-format.ts'

type OnTest = (className: string) => void

/**
 * Calls `onTest` if a copy is tested for a class that it has lost. If `Error` is frozen, no such test can be noticed, so it is called
 * at once.
 */
export function watchLostClasses(
  copy: Error,
  { classes, mayLoseClasses }: KnownErrors,
  onTest: OnTest,
): void {
  const { [classNamesKey]: names = [] } = copy as Marked
  const lost = names.find((name) => findClass([name], classes) === undefined)
  if (mayLoseClasses || lost === undefined) return
  const { watched, isInstalled } = processWide('errorWatch', watchInstanceof)
  if (!isInstalled) onTest(lost)
  watched.set(copy, (className) => {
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

function watchInstanceof(): { readonly watched: WeakMap<object, OnTest>; readonly isInstalled: boolean } {
  const watched = new WeakMap<object, OnTest>()
  const hasInstance = Error[Symbol.hasInstance]
  const isInstalled = Reflect.defineProperty(Error, Symbol.hasInstance, {
    configurable: true,
    value(this: ErrorClass, value: object): boolean {
      if (hasInstance.call(this, value)) return true
      watched.get(value)?.(this.name)
      return false
    },
  })
  return { watched, isInstalled }
}
