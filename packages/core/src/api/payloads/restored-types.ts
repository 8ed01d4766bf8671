/* Finds out whether a value needs its notes, or its schema restores the types from plain JSON, as `z.coerce.date()` does. */
import { fieldOf, isObject } from '../values/plain-data.ts'
import { encodeValue, type EncodedValue } from '../values/encode-value.ts'
import { declaredPayloadOf } from '../declarations/declared-payload.ts'
import type { Work } from '../values/maybe-async.ts'
import { answerOf } from '../declarations/schema-answer.ts'
import { compareResults, isIdentical } from '../declarations/same-result.ts'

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
  if (before === undefined) return covers(encodeValue(restored.value).notes, notes)
  if (isIdentical(before.value, restored.value)) return true
  // A transform may have put an unexamined date into a private field, where no comparison sees it.
  const mayHide = encodeValue(before.value).losses.length > 0
  if (mayHide && declaredPayloadOf(schema, value, before.value).passesUnread) return false
  return (yield* compareResults(before.value, restored.value, () => answerOf(schema, value))) !== 'different'
}

/** Whether `notes` has each of the `needed` notes. */
function covers(notes: unknown, needed: unknown): boolean {
  if (!isObject(needed)) return notes === needed
  return Object.keys(needed).every((key) => covers(fieldOf(notes, key), needed[key]))
}
