/*
 * Turns the error of a step into the JSON that is stored. `restored-error.ts` makes the copy that a workflow gets from it.
 *
 * A workflow decides on that copy, so it has the original's data, such as `response.data`. Three things are left out:
 *
 * - What describes the request, because that carries credentials.
 * - Instances of classes, other than errors and the values that keep their type. They lead to sockets, agents and their secrets.
 * - What exceeds the limits of depth and size.
 *
 * The path of each omitted member is stored instead, so that reading it throws, and is not taken for `undefined`. Loggers read the items
 * of a list and the member `errors`, and must not end a job by that. So in those places, an object without data takes the place of the
 * value, and its members are omitted.
 *
 * The data is stored under its own names, where release 2.0 and the tools of operators read it. All else is in the member `$copy`.
 */
import type { ErrorClass } from '@litebus/core'
import { encodeValue, keepsItsType, storedOf } from '@litebus/core/internal'
import { classNamesOf } from './error-classes.ts'
import {
  isError,
  isObject,
  isPlain,
  memberNamesOf,
  omitted,
  omittedNamesOf,
  peek,
  read,
  statusOf,
} from './error-members.ts'

/** Leads from an error to a nested member. */
export type Path = readonly (string | number)[]

/** An error as it is stored. Its other members are its data. Release 2.0 has stored only texts, numbers and booleans, and no `$copy`. */
export interface StoredError {
  readonly [member: string]: unknown
  readonly classNames?: readonly string[]
  readonly cause?: unknown
  readonly $copy?: {
    /** The type notes of the data. */
    readonly types?: unknown
    /** The names of omitted members, with the path of the object that had them. */
    readonly omitted?: readonly (readonly [Path, readonly string[]])[]
    /** The places of further stored errors, apart from `cause`. */
    readonly errors?: readonly Path[]
    /** The keys of the entries in `errors` and `finalErrors` that the original has matched. */
    readonly keys?: readonly string[]
  }
}

/** On a copy: the names of the original's classes, also of those that the copy does not have. */
export const classNamesKey: unique symbol = Symbol.for('litebus.classNames')
/** On a copy: the keys of the entries that the original has matched. */
export const matchedKeysKey: unique symbol = Symbol.for('litebus.matchedKeys')

/** A thrown value, which may be a copy itself. */
export interface Marked {
  readonly [classNamesKey]?: readonly string[]
  readonly [matchedKeysKey]?: readonly string[]
}

/** The limits of one stored error, with its causes. */
export const errorLimits = { depth: 10, length: 32_768, causes: 5 } as const

const requestNames: ReadonlySet<string> = new Set(['config', 'request', 'options', 'headers', 'auth'])
const hasRequestName = new RegExp(`"(?:${[...requestNames].join('|')})"`, 'u')
/** These identify an error, so they are shortened instead of omitted, and do not count towards the limit. */
const textLimits = { name: 200, message: 4000, stack: 1000, code: 200 } as const
const reservedNames: ReadonlySet<string> = new Set([
  ...Object.keys(textLimits),
  'cause',
  'classNames',
  '$copy',
  '__proto__',
])
/** A member that turns out too large gives its share back, so the work has a limit of its own. */
const maxVisits = 100_000

type Fields = Record<string, unknown>

/** The parts of one error's `$copy`, while they are collected. */
interface Places {
  readonly omitted: [Path, string[]][]
  readonly errors: Path[]
}

/** Returns what to store of a thrown value. `keys` are those of the entries that it matches. */
export function storedErrorOf(
  thrown: unknown,
  classes: readonly ErrorClass[] = [],
  keys: readonly string[] = [],
): StoredError {
  return new ErrorWriter(classes).error(thrown, 0, keys)
}

class ErrorWriter {
  readonly #classes: readonly ErrorClass[]
  readonly #ancestors = new Set<unknown>()
  #lengthLeft: number = errorLimits.length
  #visitsLeft = maxVisits

  constructor(classes: readonly ErrorClass[]) {
    this.#classes = classes
  }

  error(
    thrown: unknown,
    depth: number,
    keys: readonly string[] = [],
    causesLeft: number = errorLimits.causes,
  ): StoredError {
    const error = (
      typeof thrown === 'string' ? { message: thrown } : storedOf(thrown) ? {} : Object(thrown)
    ) as Fields & Marked
    const classNames =
      error[classNamesKey] ?? classNamesOf(error === thrown ? error : undefined, this.#classes)
    const places: Places = { omitted: [], errors: [] }
    // Sequelize keeps the cause of its errors in `original`.
    const cause = peek(error, 'cause') ?? peek(error, 'original')
    const hasCause = cause != null && cause !== omitted && causesLeft > 0
    this.#ancestors.add(error)
    const names = memberNamesOf(error).filter(
      (name) => !reservedNames.has(name) || (name === 'code' && isObject(peek(error, name))),
    )
    const data = {
      ...this.#members(error, names, [], depth, places),
      ...identifyingFieldsOf(error, classNames),
    }
    const stored = hasCause && { cause: this.error(cause, depth, [], causesLeft - 1) }
    this.#ancestors.delete(error)
    const { text, notes } = encodeValue(data)
    const matched = [...new Set([...keys, ...(error[matchedKeysKey] ?? [])])]
    const $copy = {
      ...(notes !== undefined && { types: notes }),
      ...(places.omitted.length > 0 && { omitted: places.omitted }),
      ...(places.errors.length > 0 && { errors: places.errors }),
      ...(matched.length > 0 && { keys: matched }),
    }
    return {
      ...(JSON.parse(text) as Fields),
      classNames,
      ...stored,
      ...(Object.keys($copy).length > 0 && { $copy }),
    }
  }

  /** Copies the members of an object, the single values first, so that a large one cannot displace them. */
  #members(source: object, names: readonly string[], path: Path, depth: number, places: Places): Fields {
    const values = names.map((name) => [name, peek(source, name)] as const)
    const copies = new Map<string, unknown>()
    const lost: string[] = []
    const isResponse = path.at(-1) === 'response' || (path.length === 0 && !isError(source))
    for (const [name, value] of values.toSorted(([, a], [, b]) => Number(isLarge(a)) - Number(isLarge(b)))) {
      if (value === undefined || typeof value === 'function') continue
      const isOfRequest =
        (requestNames.has(name) || (name === 'url' && isResponse)) &&
        (typeof value === 'string' || isObject(value))
      const copy = isOfRequest ? omitted : this.#member(value, [...path, name], depth + 1, places)
      if (copy === omitted) lost.push(name)
      else copies.set(name, copy)
    }
    if (lost.length > 0) places.omitted.push([path, lost])
    return Object.fromEntries(
      names.filter((name) => copies.has(name)).map((name) => [name, copies.get(name)]),
    )
  }

  /** Copies a member whole, or not at all. */
  #member(value: unknown, path: Path, depth: number, places: Places): unknown {
    const before = [this.#lengthLeft, places.omitted.length, places.errors.length] as const
    const copy = this.#value(value, path, depth, places)
    if (copy !== omitted && this.#lengthLeft >= 0) return copy
    ;[this.#lengthLeft, places.omitted.length, places.errors.length] = before
    if (path.length > 1) return omitted
    if (path[0] === 'errors')
      return this.#shell(['0', ...Object.getOwnPropertyNames(Array.prototype)], path, places)
    if (path[0] !== 'response' || !isObject(value) || storedOf(value) !== undefined) return omitted
    // The response of got, ky or `fetch` keeps its status.
    const statuses = {
      status: peek(value, 'status') ?? peek(value, 'statusCode'),
      statusCode: peek(value, 'statusCode'),
    }
    const kept = Object.entries(statuses).filter(([, status]) => typeof status === 'number')
    const others = memberNamesOf(value, true).filter((name) => !kept.some(([one]) => one === name))
    return { ...this.#shell(others, path, places), ...Object.fromEntries(kept) }
  }

  #value(value: unknown, path: Path, depth: number, places: Places): unknown {
    this.#lengthLeft -= 4 + (typeof value === 'string' ? value.length : 4)
    if (
      value === omitted ||
      typeof value === 'symbol' ||
      typeof value === 'function' ||
      storedOf(value) !== undefined
    )
      return omitted
    if (!isObject(value)) return typeof value === 'bigint' ? this.#typed(value) : value
    if (
      --this.#visitsLeft < 0 ||
      this.#lengthLeft < 0 ||
      depth > errorLimits.depth ||
      this.#ancestors.has(value)
    )
      return omitted
    if (isError(value)) {
      const stored = this.error(value, depth)
      places.errors.push(path)
      this.#lengthLeft -= JSON.stringify(identifyingFieldsOf(value, [])).length + JSON.stringify(path).length
      return stored
    }
    if (keepsItsType(value)) return this.#typed(value)
    if (!Array.isArray(value) && !isPlain(value)) return omitted
    this.#ancestors.add(value)
    const copy = Array.isArray(value)
      ? this.#items(value, path, depth, places)
      : this.#fields(value, path, depth, places)
    this.#ancestors.delete(value)
    return copy
  }

  #fields(value: object, path: Path, depth: number, places: Places): unknown {
    const names = Object.keys(value)
    for (const name of names) this.#lengthLeft -= name.length + 3
    this.#visitsLeft -= names.length
    if (this.#lengthLeft < 0) return omitted
    const before = places.omitted.length
    const copy = this.#members(value, [...names, ...omittedNamesOf(value)], path, depth, places)
    if (places.omitted.length > before) this.#lengthLeft -= JSON.stringify(path).length
    return copy
  }

  #items(list: readonly unknown[], path: Path, depth: number, places: Places): unknown {
    const items: unknown[] = []
    for (const [index, item] of list.entries()) {
      let copy = this.#value(item, [...path, index], depth + 1, places)
      if (copy === omitted && isObject(item) && storedOf(item) === undefined && !Array.isArray(item)) {
        const names = memberNamesOf(item, true)
        this.#lengthLeft -= JSON.stringify([path, names]).length
        // The items in `errors` of Sequelize are no errors, but have a message.
        const message = peek(item, 'message')
        const text = typeof message === 'string' && { message: message.slice(0, textLimits.message) }
        this.#lengthLeft -= text ? text.message.length : 0
        copy = { ...this.#shell(names, [...path, index], places), ...text }
      }
      if (copy === omitted || this.#lengthLeft < 0 || --this.#visitsLeft < 0) return omitted
      items.push(copy)
    }
    return items
  }

  /** A value that keeps its type is stored only whole. A `Map` or an instance of a registered class can contain anything. */
  #typed(value: unknown): unknown {
    if (ArrayBuffer.isView(value) && value.byteLength > this.#lengthLeft) return omitted
    try {
      const { text, losses } = encodeValue(value, { maxParts: errorLimits.length })
      this.#lengthLeft -= text.length
      return losses.length > 0 || hasRequestName.test(text) ? omitted : value
    } catch {
      return omitted
    }
  }

  /** An object without data, whose members are all omitted. */
  #shell(names: readonly string[], path: Path, places: Places): object {
    // Loggers read these from any object.
    places.omitted.push([
      path,
      names.filter((name) => !(name in Object.prototype) && !['toJSON', 'message', 'stack'].includes(name)),
    ])
    return {}
  }
}

/** The texts of an error, and its `status`, which clients keep in several places. */
function identifyingFieldsOf(error: object, classNames: readonly string[]): Fields {
  const fields: Fields = {}
  for (const [name, limit] of Object.entries(textLimits)) {
    const value = read(error, name)
    if (typeof value === 'string') fields[name] = value.slice(0, limit)
    else if (typeof value === 'boolean' || Number.isFinite(value)) fields[name] = value
  }
  if (fields['name'] === 'Error') fields['name'] = classNames[0] ?? 'Error'
  const status = statusOf(error)
  return status === undefined ? fields : { ...fields, status }
}

function isLarge(value: unknown): boolean {
  return isObject(value) || (typeof value === 'string' && value.length > 1000)
}
