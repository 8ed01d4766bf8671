/* Makes the copy of an error from what `stored-error.ts` has stored. */
import type { ErrorClass } from '@litebus/core'
import { omitMember, reviveValue } from '@litebus/core/internal'
import { findClass } from './error-classes.ts'
import { isObject, isPlain } from './error-members.ts'
import { classNamesKey, matchedKeysKey, type Path, type StoredError } from './stored-error.ts'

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
  const { types, omitted = [], errors = [], keys = [] } = $copy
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
  for (const [name, value] of Object.entries(data)) define(copy, name, value)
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
function define(holder: object, name: string | number, value: unknown): void {
  Object.defineProperty(holder, name, { value, configurable: true, enumerable: true, writable: true })
}
