/* Compares two results of a schema, which may generate some of their values anew in each call. */
import { encodeValue } from '../values/encode-value.ts'
import type { Work } from '../values/maybe-async.ts'
import { fieldOf, isObject } from '../values/plain-data.ts'
import { isSameValue } from '../values/same-value.ts'
import { storedOf } from '../values/stand-in.ts'

/** `alike` results differ only in values that the schema generates anew in each call. */
export type Likeness = 'same' | 'alike' | 'different'

/** Compares `other` with the earlier result `before`. `repeat` validates the input of `before` again. */
export function* compareResults(
  before: unknown,
  other: unknown,
  repeat: () => Work<{ readonly value: unknown } | undefined>,
): Work<Likeness> {
  if (isIdentical(before, other)) return 'same'
  const [intended, received] = [encodeValue(before), encodeValue(other)]
  if (!isSameValue(received.notes, intended.notes)) return 'different'
  if (received.text === intended.text) return 'same'
  const [first, second] = [intended, received].map(({ text }): unknown => JSON.parse(text))
  if (agrees(first, first, second)) return 'same'
  const after = yield* repeat()
  return after !== undefined && agrees(first, JSON.parse(encodeValue(after.value).text), second)
    ? 'alike'
    : 'different'
}

/** Spares the usual result, which has only plain data and dates, two encodings. False says nothing. */
export function isIdentical(one: unknown, other: unknown, depth = 0): boolean {
  if (one === other) return true
  if (!isObject(one) || !isObject(other) || depth > 32 || (storedOf(one) ?? storedOf(other))) return false
  const prototype = Reflect.getPrototypeOf(one)
  if (prototype !== Reflect.getPrototypeOf(other)) return false
  if (prototype === Date.prototype) return Number(one) === Number(other)
  if (prototype !== Object.prototype && prototype !== Array.prototype) return false
  const keys = Object.keys(one)
  return (
    keys.length === Object.keys(other).length &&
    keys.every((key) => isIdentical(one[key], fieldOf(other, key), depth + 1))
  )
}

/**
 * Whether `other` equals `before`, apart from the values that the schema generates. Those are the values that differ `after` it. The
 * order matters for a clock: if it has not moved between the two, it had the same time in between.
 */
function agrees(before: unknown, after: unknown, other: unknown): boolean {
  if (before === other) return true
  if (!isObject(before) || !isObject(other)) return typeof before === typeof other && before !== after
  const keys = Object.keys(before)
  return (
    Array.isArray(before) === Array.isArray(other) &&
    keys.length === Object.keys(other).length &&
    keys.every((key) => agrees(before[key], fieldOf(after, key), fieldOf(other, key)))
  )
}
