/* Finds out whether a value needs its notes, or its schema restores the types from plain JSON, as `z.coerce.date()` does. */
import { fieldOf, isObject } from '../values/plain-data.ts'
import { encodeValue, type EncodedValue } from '../values/encode-value.ts'
import { isSameValue } from '../values/same-value.ts'
import { storedOf } from '../values/stand-in.ts'
import { declaredPayloadOf } from '../declarations/declared-payload.ts'
import type { Work } from '../values/maybe-async.ts'
import { answerOf } from './schema-answer.ts'

/**
 * Whether a schema makes the same of the plain JSON as of the value. A schema that refuses the value has to return its types instead,
 * since the state of a saga has the type of the output. `known` is the schema's answer for the value, if the caller has it.
 */
export function* restoresTypes(
  schema: object | undefined,
  value: unknown,
  { text, notes, isPartial }: EncodedValue,
  known?: { readonly value: unknown },
): Work<boolean> {
  if (schema === undefined || notes === undefined || isPartial) return false
  const before = known ?? (yield* answerOf(schema, value))
  const restored = yield* answerOf(schema, JSON.parse(text))
  if (restored === undefined) return false
  if (before !== undefined && isIdentical(before.value, restored.value, 0)) return true
  const received = encodeValue(restored.value)
  if (before === undefined) return covers(received.notes, notes)
  const intended = encodeValue(before.value)
  if (!isSameValue(received.notes, intended.notes)) return false
  // A transform may have put an unexamined date into a private field, where no comparison sees it.
  if (intended.losses.length > 0 && declaredPayloadOf(schema, value, before.value).passesUnread) return false
  if (received.text === intended.text) return true
  const after = encodeValue((yield* answerOf(schema, value))?.value)
  return agrees(JSON.parse(intended.text), JSON.parse(after.text), JSON.parse(received.text))
}

/** Spares the usual result, which has only plain data and dates, two encodings. False says nothing. */
function isIdentical(one: unknown, other: unknown, depth: number): boolean {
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

/** Whether `notes` has each of the `needed` notes. */
function covers(notes: unknown, needed: unknown): boolean {
  if (!isObject(needed)) return notes === needed
  return Object.keys(needed).every((key) => covers(fieldOf(notes, key), needed[key]))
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
    keys.length === Object.keys(other).length &&
    keys.every((key) => agrees(before[key], fieldOf(after, key), fieldOf(other, key)))
  )
}
