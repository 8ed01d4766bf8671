/*
 * Turns the error of a step into the JSON that is stored. `restored-error.ts` makes the copy that a workflow gets from it.
 *
 * A workflow decides on that copy, so it has the original's data, such as `response.data`. Three things are left out:
 *
 * - What `omitted-members.ts` lists, because it carries credentials, and the values that the text of a failed statement quotes.
 * - Instances of classes, other than errors and the values that keep their type. They lead to sockets, agents and their secrets.
 * - What exceeds the limits of depth and size.
 *
 * The path of each omitted member is stored instead, so that the copy does not answer `undefined` for it. Loggers read the items
 * of a list and the member `errors`, and must not end a job by that. So in those places, and for a `response`, a shell takes the
 * place of the value: a plain object with the members that are known to be harmless, whose others are omitted.
 */
import type { ErrorClass } from '@litebus/core'
import { encodeValue, keepsItsType, sqlValueRemover, storedOf } from '@litebus/core/internal'
import { classNamesOf } from './error-classes.ts'
import {
  classNamesKey,
  errorLimits,
  matchedKeysKey,
  type Marked,
  type Path,
  type StoredError,
} from './error-format.ts'
import {
  brandsOf,
  isError,
  isHidden,
  isObject,
  isPlain,
  memberNamesOf,
  omitted,
  peek,
  read,
  statusOf,
} from './error-members.ts'
import { Places } from './error-places.ts'
import { isBody, isOmittedByName, mentionsRequest } from './omitted-members.ts'

/** These identify an error, so they are shortened instead of omitted, and do not count towards the limit. */
const textLimits = { name: 200, message: 4000, stack: 1000, code: 200 } as const
const reservedNames: ReadonlySet<string> = new Set([
  ...Object.keys(textLimits),
  'cause',
  'classNames',
  '$copy',
  '__proto__',
])
/** What the response of got, ky, superagent or `fetch` keeps. */
const responseNames = ['status', 'statusCode', 'statusText', 'statusMessage', 'ok', 'body', 'text', 'data']
/** A member that turns out too large gives its share back, so the work has a limit of its own. */
const maxVisits = 100_000

type Fields = Record<string, unknown>

/** Where a value lies. */
interface Place {
  /** The path from the nearest error. */
  readonly path: Path
  /** The depth from the outermost error. */
  readonly depth: number
  /** The notes of the nearest error. */
  readonly places: Places
  /** Whether it is part of the body of an answer. */
  readonly isInBody: boolean
}

/** Options of {@link storedErrorOf}. */
interface StoreOptions {
  readonly classes?: readonly ErrorClass[]
  /** The keys of the entries that the error matches. */
  readonly keys?: readonly string[]
  /** The room for an error that exceeds the length in `errorLimits`. */
  readonly maxBytes?: number
}

/** Returns what to store of a thrown value. */
export function storedErrorOf(thrown: unknown, options: StoreOptions = {}): StoredError {
  const { classes = [], keys = [], maxBytes = 0 } = options
  const write = (length: number): StoredError => new ErrorWriter(classes, length).error(thrown, 0, keys)
  // The writer counts characters, each of which can take several bytes.
  const whole = maxBytes > errorLimits.length ? write(maxBytes) : undefined
  return whole && Buffer.byteLength(JSON.stringify(whole)) <= maxBytes ? whole : write(errorLimits.length)
}

class ErrorWriter {
  readonly #classes: readonly ErrorClass[]
  readonly #ancestors = new Set<unknown>()
  /** Knows the statements of the error that is being written, and of those around it. */
  #withoutSqlValues = (text: string): string => text
  #lengthLeft: number
  #visitsLeft = maxVisits

  constructor(classes: readonly ErrorClass[], length: number) {
    this.#classes = classes
    this.#lengthLeft = length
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
    const places = new Places()
    // Sequelize keeps the cause of its errors in `original`.
    const cause = peek(error, 'cause') ?? peek(error, 'original')
    const hasCause = cause != null && cause !== omitted && causesLeft > 0
    const [ofOuter, ofOwn] = [this.#withoutSqlValues, sqlValueRemover(error)]
    this.#withoutSqlValues = (text) => ofOwn(ofOuter(text))
    this.#ancestors.add(error)
    const names = memberNamesOf(error).filter(
      (name) => !reservedNames.has(name) || (name === 'code' && isObject(peek(error, name))),
    )
    const members = this.#members(error, names, { path: [], depth, places, isInBody: false })
    const identifying = this.#identifyingFields(error, classNames)
    const stored = hasCause && { cause: this.error(cause, depth, [], causesLeft - 1) }
    this.#ancestors.delete(error)
    this.#withoutSqlValues = ofOuter
    const { text, notes } = encodeValue({ ...members, ...identifying })
    const lists = {
      ...places.toJSON(),
      hidden: Object.keys(members).filter((name) => !(name in identifying) && isHidden(error, name)),
      brands: brandsOf(error),
      keys: [...new Set([...keys, ...(error[matchedKeysKey] ?? [])])],
    }
    const $copy = {
      ...(notes !== undefined && { types: notes }),
      ...Object.fromEntries(Object.entries(lists).filter(([, list]) => list.length > 0)),
    }
    return {
      ...(JSON.parse(text) as Fields),
      classNames,
      ...stored,
      ...(Object.keys($copy).length > 0 && { $copy }),
    }
  }

  /** Copies the members of an object, the single values first, so that a large one cannot displace them. */
  #members(holder: object, names: readonly string[], at: Place): Fields {
    const values = names.map((name) => [name, peek(holder, name)] as const)
    const copies = new Map<string, unknown>()
    const lost: [string, unknown][] = []
    const isOfResponse = at.path.at(-1) === 'response' || (at.path.length === 0 && !isError(holder))
    for (const [name, value] of values.toSorted(([, a], [, b]) => Number(isLarge(a)) - Number(isLarge(b)))) {
      if (value === undefined || typeof value === 'function') continue
      const isInBody = at.isInBody || isBody(name, { holder, isOfResponse })
      const isOmitted = !at.isInBody && isOmittedByName(name, { holder, value, isOfResponse })
      const copy = isOmitted ? omitted : this.#member(value, { ...within(at, name), isInBody })
      if (copy === omitted) lost.push([name, value])
      else copies.set(name, copy)
    }
    at.places.omit(at.path, lost)
    return Object.fromEntries(
      names.filter((name) => copies.has(name)).map((name) => [name, copies.get(name)]),
    )
  }

  /** Copies a member whole, or not at all. */
  #member(value: unknown, at: Place): unknown {
    const [lengthLeft, noted] = [this.#lengthLeft, at.places.size]
    const copy = this.#value(value, at)
    if (copy !== omitted && this.#lengthLeft >= 0) return copy
    this.#lengthLeft = lengthLeft
    at.places.cutTo(noted)
    if (at.path.length > 1) return omitted
    if (at.path[0] === 'errors')
      return this.#shell([], ['0', ...Object.getOwnPropertyNames(Array.prototype)], [], at)
    if (at.path[0] !== 'response' || !isObject(value) || storedOf(value) !== undefined) return omitted
    const names = memberNamesOf(value, true)
    const kept = responseNames.filter(
      (name) => names.includes(name) && typeof peek(value, name) !== 'function',
    )
    const shell = this.#shell(value, names, kept, at)
    const status = statusOf(value)
    return typeof status === 'number' ? { ...shell, status } : shell
  }

  #value(value: unknown, at: Place): unknown {
    this.#lengthLeft -= 4 + (typeof value === 'string' ? value.length : 4)
    if (
      value === omitted ||
      typeof value === 'symbol' ||
      typeof value === 'function' ||
      storedOf(value) !== undefined
    )
      return omitted
    if (typeof value === 'string') return this.#withoutSqlValues(value)
    if (!isObject(value)) return typeof value === 'bigint' ? this.#typed(value, at) : value
    if (
      --this.#visitsLeft < 0 ||
      this.#lengthLeft < 0 ||
      at.depth > errorLimits.depth ||
      this.#ancestors.has(value)
    )
      return omitted
    if (isError(value)) {
      const stored = this.error(value, at.depth)
      at.places.addError(at.path)
      this.#lengthLeft -= JSON.stringify([this.#identifyingFields(value, []), at.path]).length
      return stored
    }
    if (keepsItsType(value)) return this.#typed(value, at)
    if (!Array.isArray(value) && !isPlain(value)) return omitted
    this.#ancestors.add(value)
    const copy = Array.isArray(value) ? this.#items(value, at) : this.#fields(value, at)
    this.#ancestors.delete(value)
    return copy
  }

  #fields(value: object, at: Place): unknown {
    const names = Object.getOwnPropertyNames(value)
    for (const name of names) this.#lengthLeft -= name.length + 3
    this.#visitsLeft -= names.length
    if (this.#lengthLeft < 0) return omitted
    const noted = at.places.size
    const shown = names.filter((name) => !isHidden(value, name))
    const copy = this.#shell(value, names, shown, at)
    if (at.places.size > noted) this.#lengthLeft -= 2 * JSON.stringify(at.path).length
    return copy
  }

  #items(list: readonly unknown[], at: Place): unknown {
    const items: unknown[] = []
    for (const [index, item] of list.entries()) {
      let copy = this.#value(item, within(at, index))
      if (copy === omitted && isObject(item) && storedOf(item) === undefined && !Array.isArray(item))
        copy = this.#item(item, within(at, index))
      if (copy === omitted || this.#lengthLeft < 0 || --this.#visitsLeft < 0) return omitted
      items.push(copy)
    }
    return items
  }

  /**
   * An item with a message describes a fault, as those in `errors` of Sequelize do. It keeps its own single values, such as `path`,
   * but not the refused `value`, which can be a password.
   */
  #item(item: object, at: Place): unknown {
    const names = memberNamesOf(item, true)
    this.#lengthLeft -= JSON.stringify([at.path, names]).length
    const message = peek(item, 'message')
    if (typeof message !== 'string') return this.#shell(item, names, [], at)
    const isKept = (name: string): boolean =>
      name !== 'value' && name !== 'message' && !isHidden(item, name) && !isObject(peek(item, name))
    const text = message.slice(0, textLimits.message)
    this.#lengthLeft -= text.length
    return { ...this.#shell(item, names, names.filter(isKept), at), message: text }
  }

  /** A value that keeps its type is stored only whole. A `Map` or an instance of a registered class can contain anything. */
  #typed(value: unknown, { isInBody }: Place): unknown {
    if (ArrayBuffer.isView(value) && value.byteLength > this.#lengthLeft) return omitted
    try {
      const { text, losses } = encodeValue(value, { maxParts: errorLimits.length })
      this.#lengthLeft -= text.length
      return losses.length > 0 || (!isInBody && mentionsRequest(text)) ? omitted : value
    } catch {
      return omitted
    }
  }

  /** Copies the members `kept` of an object, and omits its other `names`. */
  #shell(holder: object, names: readonly string[], kept: readonly string[], at: Place): Fields {
    at.places.omitOthers(at.path, holder, names, kept)
    return this.#members(holder, kept, at)
  }

  /** The texts of an error, and its `status`, which clients keep in several places. */
  #identifyingFields(error: object, classNames: readonly string[]): Fields {
    const fields: Fields = {}
    for (const [name, limit] of Object.entries(textLimits)) {
      const value = read(error, name)
      if (typeof value === 'string') fields[name] = this.#withoutSqlValues(value).slice(0, limit)
      else if (typeof value === 'boolean' || Number.isFinite(value)) fields[name] = value
    }
    if (fields['name'] === 'Error') fields['name'] = classNames[0] ?? 'Error'
    const status = statusOf(error)
    return status === undefined ? fields : { ...fields, status }
  }
}

function within(at: Place, name: string | number): Place {
  return { ...at, path: [...at.path, name], depth: at.depth + 1 }
}

function isLarge(value: unknown): boolean {
  return isObject(value) || (typeof value === 'string' && value.length > 1000)
}
