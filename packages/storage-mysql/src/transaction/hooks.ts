/* The storage replaces methods of the objects that the application hands over. It changes no class. */
import { ArgumentError } from '@litebus/core'

export type Method = (...values: unknown[]) => unknown

const hooked = new WeakMap<object, Set<string>>()

/**
 * Replaces a method of one object, unless the storage has already replaced it. `around` gets the original method,
 * bound to the receiver of the call.
 *
 * @throws ArgumentError if the object has no such method, or is a proxy that does not keep the replacement.
 */
export function hook(
  target: unknown,
  name: string,
  around: (original: Method, values: unknown[], receiver: object) => unknown,
): void {
  const members = Object(target) as Record<string, unknown>
  const names = hooked.get(members) ?? new Set()
  if (names.has(name)) return
  const original = members[name]
  if (typeof original !== 'function')
    throw new ArgumentError(
      `expected a database object for MySQL, found one without the method ${name}: check the argument, and the version of its library`,
    )
  function replacement(this: object, ...values: unknown[]): unknown {
    return around((original as Method).bind(this), values, this)
  }
  if (!Reflect.set(members, name, replacement) || members[name] === original)
    throw new ArgumentError(
      `expected a database object whose method ${name} can be replaced, found a proxy or a frozen object: pass the object itself`,
    )
  hooked.set(members, names.add(name))
}

/** Reads a member that the types of a library do not show. */
export function memberOf(target: unknown, ...path: readonly PropertyKey[]): unknown {
  return path.reduce(
    (outer, name) => (outer as Record<PropertyKey, unknown> | null | undefined)?.[name],
    target,
  )
}

/** Calls a method that the types of a library do not show. */
export function call(target: unknown, name: string, ...values: readonly unknown[]): unknown {
  return (memberOf(target, name) as Method).apply(target, [...values])
}

/** Like {@link call}, for a method that returns a promise. It starts the work even if that promise is lazy. */
export function invoke(target: unknown, name: string, ...values: readonly unknown[]): Promise<unknown> {
  const work = call(target, name, ...values) as PromiseLike<unknown>
  return new Promise((resolve, reject) => {
    work.then(resolve, reject)
  })
}
