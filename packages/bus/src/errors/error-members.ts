/* Reads the members of a thrown value, which may be of any kind, or the copy of a stored error. */
/// <reference lib="esnext.error" />
import { statusPaths, storedOf } from '@litebus/core/internal'

/** Takes the place of a member that cannot be read or stored. */
export const omitted: unique symbol = Symbol.for('litebus.omittedMember')
const maxMembers = 100
const maxStatusLength = 200

/** The `status` of an error, or else the first that it has in another place. */
export function statusOf(error: object): string | number | undefined {
  const inside = (holder: unknown, name: string): unknown =>
    isObject(holder) && storedOf(holder) === undefined ? peek(holder, name) : undefined
  const status = statusPaths.map((path) => path.reduce(inside, error)).find((one) => one != null)
  return typeof status === 'string'
    ? status.slice(0, maxStatusLength)
    : Number.isFinite(status)
      ? (status as number)
      : undefined
}

/** Reads a member, unless it is an omitted one of a copy, or its getter throws. */
export function peek(holder: object, name: string): unknown {
  return isOmittedMember(holder, name) ? omitted : read(holder, name)
}

export function read(holder: object, name: string | symbol): unknown {
  try {
    return Reflect.get(holder, name)
  } catch {
    return omitted
  }
}

function isOmittedMember(holder: object, name: string): boolean {
  const own = Reflect.getOwnPropertyDescriptor(holder, name)
  return own?.get !== undefined && own.enumerable === false
}

/** Whether loggers skip a member: it is not enumerable, or belongs to the object's class. */
export function isHidden(holder: object, name: string): boolean {
  return !Object.prototype.propertyIsEnumerable.call(holder, name)
}

/**
 * The registered symbols that are `true` on an error. Libraries such as the AI SDK recognize their errors by them. Those of LiteBus are
 * left out, since the bus must not take a copy for an error that has just been thrown.
 */
export function brandsOf(error: object): string[] {
  const brands = new Set<string>()
  for (let at: object | null = error; at !== null; at = Reflect.getPrototypeOf(at))
    for (const symbol of Object.getOwnPropertySymbols(at)) {
      const key = Symbol.keyFor(symbol)
      if (key !== undefined && !key.includes('litebus') && read(error, symbol) === true) brands.add(key)
    }
  return [...brands].slice(0, maxMembers)
}

/** The names of an object's own members, and of the getters of its classes. With `isShell`, also of their methods, but no private ones. */
export function memberNamesOf(value: object, isShell = false): string[] {
  const names = new Set(Object.getOwnPropertyNames(value))
  for (
    let prototype = Reflect.getPrototypeOf(value);
    prototype !== null && !isRoot(prototype);
    prototype = Reflect.getPrototypeOf(prototype)
  )
    for (const [name, member] of Object.entries(Object.getOwnPropertyDescriptors(prototype)))
      if (isShell || 'get' in member) names.add(name)
  return [...names]
    .filter((name) => name.length <= 100 && !(isShell && name.startsWith('_')))
    .slice(0, maxMembers)
}

function isRoot(prototype: object): boolean {
  return Reflect.getPrototypeOf(prototype) === null
}

/** Also for an object of another realm. */
export function isPlain(value: object): boolean {
  const prototype = Reflect.getPrototypeOf(value)
  return prototype === null || isRoot(prototype)
}

export function isError(value: object): boolean {
  return Error.isError(value) || Object.prototype.isPrototypeOf.call(Error.prototype, value)
}

export function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null
}
