/* What counts as plain data, and when two results of a schema are equal. */
import { isDate } from '../../util/time/is-date.ts'

/** An array or object, read by its keys. */
export type Fields = Record<string, unknown>

/** Whether a value is an array or any other object. */
export function isObject(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null
}

/** An own field. A payload may have a field with the name of an inherited member, such as `constructor`. */
export function fieldOf(holder: unknown, key: string | number): unknown {
  return isObject(holder) && Object.hasOwn(holder, key) ? holder[key] : undefined
}

/**
 * Whether an object consists of its own fields and nothing else: an array, a plain object, or an instance of a class
 * without methods and accessors, such as a DTO. Any other object can have state that JSON does not see, in private
 * fields or inside the runtime.
 */
export function isData(value: unknown): value is Fields {
  if (!isObject(value)) return false
  if (Array.isArray(value)) return true
  let prototype = Reflect.getPrototypeOf(value)
  if (prototype === Object.prototype) return true
  for (; prototype !== null && !isObjectPrototype(prototype); prototype = Reflect.getPrototypeOf(prototype))
    if (Reflect.ownKeys(prototype).some((key) => key !== 'constructor')) return false
  return true
}

/** Also recognizes that of another realm, such as a test's sandbox. */
function isObjectPrototype(prototype: object): boolean {
  return Reflect.getPrototypeOf(prototype) === null && Object.hasOwn(prototype, 'isPrototypeOf')
}

/**
 * A value that hardly any field of a schema accepts. Even a coercion to text or a number fails, because its item has no
 * `toString`. If a schema does not notice it in a field, the schema does not read that field.
 */
export function misfit(): unknown {
  return [Object.create(null)]
}

/** Deep equality, in which an undefined field equals a missing one, and -0 equals 0. */
export function isSame(one: unknown, other: unknown): boolean {
  return agrees(one, one, other)
}

/**
 * Whether a schema's result for a changed input (`trial`) equals its result for the original.
 *
 * A schema may generate values, so the original is validated twice: `before` and `after` the trial. Where these two
 * differ, any value of the same type agrees. The order matters for a clock: if it has not moved between them, it had the
 * same time in the trial.
 */
export function agrees(before: unknown, after: unknown, trial: unknown): boolean {
  /** The pairs that have been entered. They are recorded only once a deep path suggests a cycle. */
  let entered: Map<object, object> | undefined
  const compare = (one: unknown, again: unknown, other: unknown, depth: number): boolean => {
    if (one === other || Object.is(one, other)) return true
    if (typeof one !== typeof other || Array.isArray(one) !== Array.isArray(other)) return false
    if (!isObject(one) || !isObject(other)) return typeof one === 'function' || !Object.is(one, again)
    if (depth > 32) entered ??= new Map()
    if (entered?.get(one) === other) return true
    entered?.set(one, other)
    if (!isData(one) || !isData(other)) {
      const isOneType =
        Reflect.getPrototypeOf(one) === Reflect.getPrototypeOf(other) || (isDate(one) && isDate(other))
      return isOneType && compare(contentOf(one), contentOf(again), contentOf(other), depth + 1)
    }
    if (Array.isArray(one))
      return (
        one.length === other['length'] &&
        one.every((item, index) => compare(item, fieldOf(again, index), other[index], depth + 1))
      )
    for (const key in one)
      if (one[key] !== other[key] && !compare(one[key], fieldOf(again, key), fieldOf(other, key), depth + 1))
        return false
    for (const key in other) if (other[key] !== undefined && !Object.hasOwn(one, key)) return false
    return true
  }
  return compare(before, after, trial, 0)
}

/** What can be seen of an instance of a class, as plain data. Private fields show in `toJSON` or in accessors. */
function contentOf(value: unknown): unknown {
  if (!isObject(value)) return value
  if (isDate(value)) return value.getTime()
  if (value instanceof Map || value instanceof Set) return [...(value as Iterable<unknown>)]
  if (value instanceof ArrayBuffer) return Buffer.from(value).toString('latin1')
  if (ArrayBuffer.isView(value))
    return Buffer.from(value.buffer, value.byteOffset, value.byteLength).toString('latin1')
  const visible = (read: () => unknown): unknown => {
    try {
      const member = read()
      return isObject(member) ? undefined : member
    } catch {
      return undefined
    }
  }
  const accessors = Object.getOwnPropertyNames(Reflect.getPrototypeOf(value) ?? {})
  return [
    { ...value },
    visible(() => 'toJSON' in value && JSON.stringify(value)),
    accessors.map((name) => visible(() => value[name])),
  ]
}
