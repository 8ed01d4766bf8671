/*
 * Notices `error instanceof Listed` on the error of a failed child. A child's failure is stored with a code and a text, but
 * without its class, so neither answer would be reliable. `Symbol.hasInstance` is the only way to see that very test, and to
 * leave alone a workflow that catches the error without it.
 */
import type { ErrorClass } from '../definition/error-classes.ts'

const listeners = new WeakMap<
  object,
  { readonly classes: readonly ErrorClass[]; readonly onTest: (className: string) => void }
>()
const observed = new WeakSet<object>()

/** Calls `onTest` when `instanceof` tests `error` for one of `classes`. Other tests keep their answers. */
export function onClassTest(
  error: object,
  classes: readonly ErrorClass[],
  onTest: (className: string) => void,
): void {
  listeners.set(error, { classes, onTest })
  for (const { prototype } of classes) {
    const type = prototype.constructor
    if (observed.has(type) || Reflect.get(globalThis, type.name) === type) continue
    observed.add(type)
    const hasInstance = type[Symbol.hasInstance]
    Reflect.defineProperty(type, Symbol.hasInstance, {
      configurable: true,
      value(this: Pick<ErrorClass, 'prototype'>, value: unknown): boolean {
        const listener = listeners.get(value as object)
        const listed = listener?.classes.find((one) => one.prototype === this.prototype)
        if (listed !== undefined) listener?.onTest(listed.name)
        return hasInstance.call(this, value)
      },
    })
  }
}
