/*
 * Finds the integers that `JSON.parse` rounds, such as the 64-bit ids of a sender in another language.
 *
 * Not every number beyond 2^53 is rounded. `JSON.stringify` writes the double 2^60 as 1152921504606847000, which reads
 * back as the same double. So an integer counts as exact if JavaScript prints it with the digits that were received.
 */
import { placeOf } from '../values/path-part.ts'

/** Thrown for a JSON text with an integer that JavaScript would round. */
export class RoundedIntegerError extends RangeError {
  /** The path of the first such integer. */
  readonly place: string
  // Private, so that a logged error shows no payload.
  readonly #read: (substitute: (rounded: number) => unknown) => unknown

  constructor(place: string, read: RoundedIntegerError['read']) {
    super(`JavaScript would round the integer at ${place}`)
    this.place = place
    this.#read = read
  }

  /** Parses the text, with a substitute for each such integer. */
  read(substitute: (rounded: number) => unknown): unknown {
    return this.#read(substitute)
  }
}

/**
 * Like `JSON.parse`.
 *
 * @throws RoundedIntegerError if an integer would change.
 */
export function parseExactly(text: string): unknown {
  const value: unknown = JSON.parse(text)
  if (!hasLargeNumber(value)) return value
  const keys = pathOfRounded(text)
  if (keys.length === 0) return value
  throw new RoundedIntegerError(placeOf(['message', ...keys.slice(1, 20)]), (substitute) =>
    parseWith(text, substitute),
  )
}

/** Like `JSON.parse`, but an integer that would change becomes an object that `JSON.stringify` writes with its digits. */
export function parseKeepingDigits(text: string): unknown {
  const value: unknown = JSON.parse(text)
  if (!hasLargeNumber(value)) return value
  return parseWith(text, (_, source) => (JSON as JSON & { rawJSON(text: string): unknown }).rawJSON(source))
}

function parseWith(text: string, substitute: (rounded: number, source: string) => unknown): unknown {
  return JSON.parse(text, (_, value: unknown, { source = '' }: { source?: string } = {}) =>
    isRoundedInteger(value, source) ? substitute(value, source) : value,
  )
}

/** A reviver visits a value before its holder, so the path is collected from its end. Its first key is empty. */
function pathOfRounded(text: string): (string | number)[] {
  const keys: (string | number)[] = []
  let holder: unknown
  JSON.parse(text, function (this: unknown, key, value: unknown, { source = '' }: { source?: string } = {}) {
    if (keys.length === 0 ? isRoundedInteger(value, source) : value === holder) {
      keys.push(Array.isArray(this) ? Number(key) : key)
      holder = this // eslint-disable-line @typescript-eslint/no-this-alias
    }
    return value
  })
  return keys.reverse()
}

/** Spares nearly all texts the reviver, which is several times slower. It does not recurse, since a body can have any depth. */
function hasLargeNumber(root: unknown): boolean {
  const open: object[] = []
  const visit = (value: unknown): boolean => {
    if (typeof value === 'object' && value !== null) open.push(value)
    return isLarge(value)
  }
  if (visit(root)) return true
  for (let holder = open.pop(); holder !== undefined; holder = open.pop()) {
    if (Array.isArray(holder)) {
      if (holder.some(visit)) return true
    } else for (const key in holder) if (visit((holder as Record<string, unknown>)[key])) return true
  }
  return false
}

function isLarge(value: unknown): value is number {
  return typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER
}

/** Whether parsing `source` into `value` has changed digits before the point. */
export function isRoundedInteger(value: unknown, source: string): value is number {
  if (!isLarge(value)) return false
  if (!Number.isFinite(value)) return true
  const digits = digitsOf(source)
  if (digits === digitsOf(String(value))) return false
  // Other languages write a double with an exponent, and sometimes with more digits than it needs.
  return !/e/iu.test(source) || digits !== digitsOf(value.toPrecision(Math.min(digits.length, 100)))
}

/** The significant digits, without sign, point and exponent. */
function digitsOf(number: string): string {
  return /[1-9](?:\d*[1-9])?/u.exec(number.replaceAll(/\.|e.*/giu, ''))?.[0] ?? ''
}
