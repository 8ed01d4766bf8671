/*
 * Decides whether the forms that identify a send have type notes. Stored ids and digests were derived from those forms, so the answer
 * for a payload must never change: a workflow in flight would send its message again. It has no effect on what is stored in the body.
 *
 * The forms are plain JSON if the schema restores the types of the payload with its declared, changing defaults. All other generated
 * values are left out of that test.
 */
import type { DeclaredPayload } from '../declarations/declared-payload.ts'
import { encodeValue } from '../values/encode-value.ts'
import { wait, type Work } from '../values/maybe-async.ts'
import { hasChanged } from './changing-defaults.ts'
import { unfill, type Filled } from './defaults.ts'
import { restoresTypes } from './restored-types.ts'

/** For a payload whose body needs notes. It removes some of the `filled` values from `declared`. */
export function* hasPlainIdentity(
  schema: object,
  { declared }: DeclaredPayload,
  filled: readonly Filled[],
): Work<boolean> {
  const leftOut: Filled[] = []
  for (const one of filled) if (yield* isLeftOut(one)) leftOut.push(one)
  if (leftOut.length === 0) return false
  unfill(leftOut)
  return yield* restoresTypes(schema, declared, encodeValue(declared))
}

function* isLeftOut({ field, value }: Filled): Work<boolean> {
  const { notes } = encodeValue(value)
  if (notes === undefined) return false
  const { holder, declaration, given, isCertain } = field
  if (declaration.defaults.length === 0 || given !== undefined || Array.isArray(holder)) return true
  const source = isCertain === true ? declaration.certainDefault : undefined
  if (source === undefined) return false
  const isTime = typeof notes === 'string' && /^(?:Date|Temporal\.)/u.test(notes)
  // A time counts as constant only if the default returns the same object.
  if (isTime) return (yield* wait(source.make())) === (yield* wait(source.make()))
  return !(yield* hasChanged(source))
}
