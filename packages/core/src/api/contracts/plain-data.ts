/* What counts as plain data, and when two results of a schema are equal. */
import { isDeepStrictEqual } from 'node:util'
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
  if (before === trial || Object.is(before, trial)) return true
  if (typeof before !== typeof trial || Array.isArray(before) !== Array.isArray(trial)) return false
  if (!isObject(before) || !isObject(trial)) return typeof before === 'function' || !Object.is(before, after)
  if (isDate(before) && isDate(trial)) return agrees(Number(before), Number(after), Number(trial))
  if (!isData(before) || !isData(trial)) {
    if (Reflect.getPrototypeOf(before) !== Reflect.getPrototypeOf(trial)) return false
    if (isSameInstance(before, trial)) return true
    if (before === after || isSameInstance(before, after)) return false
  }
  if (Array.isArray(before) && before.length !== trial['length']) return false
  for (const key of Object.keys(before))
    if (!agrees(before[key], fieldOf(after, key), fieldOf(trial, key))) return false
  return Object.keys(trial).every((key) => trial[key] === undefined || Object.hasOwn(before, key))
}

/** Private fields are invisible to `isDeepStrictEqual`, but `toJSON` shows them. */
function isSameInstance(one: Fields, other: unknown): boolean {
  return (
    isDeepStrictEqual(one, other) &&
    (typeof one['toJSON'] !== 'function' || JSON.stringify(one) === JSON.stringify(other))
  )
}
