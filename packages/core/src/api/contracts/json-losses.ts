/*
 * Finds the values that JSON changes or refuses. Only text, booleans, null, finite numbers, and arrays and plain
 * objects of these are safe. Each finding names the path of its value, and never includes the content.
 */
import { placeOf } from './path-part.ts'
import { fieldOf, isData, isObject, isSame, type Fields } from './plain-data.ts'
import { isDate, isValidDate } from '../../util/time/is-date.ts'

/** The maximum number of faulty values that are listed for one message. */
const mostNamed = 5

/** Cycles are looked for only below this depth, which spares ordinary messages the cost. */
const usualDepth = 16

/** The loss of a value that could not be examined. */
export const unreadable = 'a value that is nested too deeply, or cannot be read'

type Key = string | number

/** Says what is wrong with one value, if anything. `keys` is its path. */
type FaultOf = (value: unknown, keys: readonly Key[]) => string | undefined

/** Lists the values that JSON would silently change: a `Map` becomes `{}`, `NaN` becomes `null`, and a `Date` text. */
export function jsonLosses(message: unknown): readonly string[] {
  return namePlaces(message, lossOf)
}

/** Whether JSON reads a message back exactly, even with the same fields: JSON omits an undefined one. */
export function isExactJson(message: unknown): boolean {
  return namePlaces(message, (value, keys) => (value === undefined ? '' : lossOf(value, keys))).length === 0
}

/**
 * Like `jsonLosses`, for the value of a step. Its type tells the caller that an object is replaced by the result of its
 * `toJSON`, so only that result has to be safe.
 */
export function stepValueLosses(value: unknown): readonly string[] {
  return namePlaces(value, lossOf, (member) =>
    hasToJson(member) && !ArrayBuffer.isView(member) && isDate(member) === isValidDate(member)
      ? member.toJSON()
      : member,
  )
}

/**
 * Like `jsonLosses`, without the values that a schema has restored. `received` is its result for the serialized message.
 * With `omitsAbsent`, values that this result lacks are not listed either.
 */
export function unrestoredLosses(
  message: unknown,
  received: unknown,
  omitsAbsent = false,
): readonly string[] {
  /** The members of `received` along the path that is being visited. */
  const counterparts: unknown[] = []
  return namePlaces(message, (value, keys) => {
    const depth = keys.length - 1
    const counterpart = depth === 0 ? received : fieldOf(counterparts[depth - 1], keys[depth] ?? '')
    counterparts[depth] = counterpart
    const loss = lossOf(value, keys)
    if (loss === undefined || (omitsAbsent && counterpart === undefined)) return undefined
    // An absent counterpart proves nothing, even for `undefined`: a transform may have moved it.
    return counterpart !== undefined && isSame(value, counterpart) ? undefined : loss
  })
}

/** Lists the values that JSON cannot serialize; `cause` is the error that the serializer threw. */
export function jsonRefusals(message: unknown, cause: unknown): readonly string[] {
  if (['undefined', 'function', 'symbol'].includes(typeof message))
    return [`message: ${typeof message} has no JSON`]
  const refused = namePlaces(message, (value) =>
    typeof value === 'bigint' ? 'a bigint has no JSON' : undefined,
  ).filter((fault) => fault !== unreadable)
  if (refused.length > 0) return refused
  if ((Object(cause) as Partial<Error>).name === 'RangeError')
    return ['a value that is nested too deeply, or too long']
  const isCircular = cause instanceof TypeError && /circular|cyclic/i.test(cause.message)
  return isCircular ? ['a value that contains itself'] : jsonLosses(message)
}

/**
 * Lists the values of a message in which `faultOf` finds a fault. Each entry starts with the path of the value, such
 * as `message.items[0]`. This runs for every written message, so a path is formatted only for a faulty value.
 */
function namePlaces(
  message: unknown,
  faultOf: FaultOf,
  convert?: (value: unknown) => unknown,
): readonly string[] {
  const faults: string[] = []
  const parents = new Set<object>()
  const keys: Key[] = []
  /** Returns whether to continue. */
  const visit = (given: unknown, key: Key): boolean => {
    const value = convert === undefined ? given : convert(given)
    keys.push(key)
    const fault = faultOf(value, keys)
    let goesOn = true
    if (fault !== undefined) goesOn = faults.push(`${placeOf(keys)}: ${fault}`) < mostNamed
    else if (isObject(value) && !hasToJson(value)) {
      // Stops the walk at a cycle. No fault is added for it, because the serializer throws for such a message anyway.
      const isDeep = keys.length > usualDepth
      if (isDeep && parents.has(value)) return false
      if (isDeep) parents.add(value)
      goesOn = visitMembers(value, visit)
      if (isDeep) parents.delete(value)
    }
    keys.pop()
    return goesOn
  }
  try {
    visit(message, 'message')
  } catch {
    // A getter has thrown, or the stack has overflowed. What was not visited cannot count as safe.
    faults.push(unreadable)
  }
  return faults
}

function visitMembers(parent: Fields, visit: (value: unknown, key: Key) => boolean): boolean {
  if (Array.isArray(parent)) {
    for (let index = 0; index < parent.length; index += 1) if (!visit(parent[index], index)) return false
    return true
  }
  for (const name in parent) {
    if (!Object.prototype.hasOwnProperty.call(parent, name)) continue
    if (!visit(parent[name], name)) return false
  }
  return true
}

function hasToJson(value: unknown): value is { toJSON(): unknown } {
  return isObject(value) && typeof value['toJSON'] === 'function'
}

function lossOf(value: unknown, keys: readonly Key[]): string | undefined {
  switch (typeof value) {
    case 'number':
      return Number.isFinite(value) ? undefined : `${String(value)} becomes null`
    case 'undefined':
      return typeof keys.at(-1) === 'number' ? 'undefined becomes null' : undefined
    case 'function':
    case 'symbol':
      return typeof keys.at(-1) === 'number'
        ? `a ${typeof value} becomes null`
        : `a ${typeof value} is left out`
    case 'bigint':
      // It only gets this far if the application has defined `BigInt.prototype.toJSON`.
      return 'a bigint becomes the result of its toJSON'
    case 'object':
      return value === null || (isData(value) && !hasToJson(value)) ? undefined : describeLoss(value)
    default:
      return undefined
  }
}

/** Words the loss of an object that is not plain data. */
function describeLoss(value: object): string {
  if (isDate(value)) return isValidDate(value) ? 'a Date becomes text' : 'an invalid Date becomes null'
  if (ArrayBuffer.isView(value) || value instanceof ArrayBuffer) return 'bytes become an object'
  const name = (value as { readonly constructor?: { readonly name?: unknown } }).constructor?.name
  const kind = typeof name === 'string' && /^[\w$]{1,40}$/u.test(name) ? name : 'Object'
  const subject = `${/^[AEIO]/u.test(kind) ? 'an' : 'a'} ${kind}`
  if (hasToJson(value)) return `${subject} becomes the result of its toJSON`
  return Object.keys(value).length === 0
    ? `${subject} becomes {}`
    : `${subject} loses its methods, accessors and private fields`
}
