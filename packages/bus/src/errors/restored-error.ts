/* Makes the copy of an error from what `stored-error.ts` has stored. */
import type { ErrorClass } from '@litebus/core'
import { createStandIn, omitMember, reviveValue } from '@litebus/core/internal'
import { findClass } from './error-classes.ts'
import { classNamesKey, matchedKeysKey, type Path, type StoredError } from './error-format.ts'
import { isObject, isPlain } from './error-members.ts'

type Fields = Record<string | number, unknown>

/** What the copies of one stored error have in common. */
interface Restoring {
  readonly classes: readonly ErrorClass[]
  /** The text with which the read of an omitted member fails. */
  readonly refusalOf: (member: string) => string
  /** Called with each copy, also with those of causes and nested errors. */
  readonly onCopy: (copy: Error) => void
}

/** Builds a new copy, and leaves `stored` as it is. */
export function restoreError(stored: StoredError, restoring: Restoring): Error {
  const { classNames = [], $copy = {}, cause, ...json } = stored
  const {
    types,
    omitted = [],
    objects = [],
    lists = [],
    hidden = [],
    brands = [],
    errors = [],
    keys = [],
  } = $copy
  const data = reviveValue(JSON.parse(JSON.stringify(json)), types) as Fields
  for (const path of errors) {
    const [holder, name = ''] = [at(data, path.slice(0, -1)), path.at(-1)]
    define(holder, name, restoreError(holder[name] as StoredError, restoring))
  }
  if (cause !== undefined)
    data['cause'] =
      typeof cause === 'object' && cause !== null ? restoreError(cause as StoredError, restoring) : cause
  const { prototype } = findClass(classNames, restoring.classes) ?? Error
  const copy = Object.setPrototypeOf(new Error(), prototype) as Error & Fields
  for (const [name, value] of Object.entries(data)) define(copy, name, value, !hidden.includes(name))
  for (const key of brands) define(copy, Symbol.for(key), true, false)
  for (const path of objects) addStandIn(copy, path, {})
  for (const path of lists) addStandIn(copy, path, [])
  for (const [path, names] of omitted)
    for (const name of names.filter((one) => !Object.hasOwn(at(copy, path), one)))
      omitMember(at(copy, path), name, restoring.refusalOf(['error', ...path, name].join('.')))
  // A logger would read omitted members through the `toJSON` of a class such as `AxiosError`, or by giving `JSON.stringify` a list of names.
  if (omitted.length > 0)
    Object.defineProperty(copy, 'toJSON', {
      configurable: true,
      writable: true,
      value: () => withoutOmitted(Object.fromEntries(Object.entries(copy))),
    })
  Object.defineProperties(copy, { [classNamesKey]: { value: classNames }, [matchedKeysKey]: { value: keys } })
  restoring.onCopy(copy)
  return copy
}

/** A workflow can test that an omitted object exists, and can log it. It stays hidden, since loggers examine what an error shows. */
function addStandIn(copy: Fields, path: Path, content: object): void {
  const [holder, member = ''] = [at(copy, path.slice(0, -1)), path.at(-1)]
  // A step can return the stand-in, and its name then has to be valid in a type note.
  const shown = ['error', ...path]
    .join('.')
    .replaceAll(/[^\w$.]/gu, '_')
    .slice(0, 50)
  const name = `${shown}, which only a function in errors or finalErrors can read`
  if (!Object.hasOwn(holder, member))
    define(holder, member, createStandIn({ kind: 'lost', name, content }), false)
}

/** Copies plain data without its omitted members, which are not enumerable. */
function withoutOmitted(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutOmitted)
  if (!isObject(value) || !isPlain(value)) return value
  return Object.fromEntries(Object.entries(value).map(([name, member]) => [name, withoutOmitted(member)]))
}

function at(root: Fields, path: Path): Fields {
  return path.reduce((holder, name) => holder[name] as Fields, root)
}

/** An assignment would fail if the class has a getter of this name, or if its prototype is frozen. */
function define(holder: object, name: PropertyKey, value: unknown, enumerable = true): void {
  Object.defineProperty(holder, name, { value, configurable: true, enumerable, writable: true })
}
