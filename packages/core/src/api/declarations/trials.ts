/*
 * Validates variants of a payload, to learn what a schema does not declare. A variant lacks some of the payload's fields, or has values
 * that the schema itself has returned for them, so the schema gets no invented value. Each variant is a copy, which the schema may change.
 */
import { copyOf } from '../values/copy-value.ts'
import type { Work } from '../values/maybe-async.ts'
import type { Fields } from '../values/plain-data.ts'
import type { Field, Place } from './declared-payload.ts'
import { answerOf } from './schema-answer.ts'

/** The schema's result for a copy of `payload`, in which `change` has edited these fields. Undefined if the schema refuses it. */
export function tryVariant<T extends Field>(
  schema: object,
  payload: unknown,
  fields: readonly T[] = [],
  change?: (holder: Fields, key: string, field: T) => void,
): Work<{ readonly value: unknown } | undefined> {
  const copies = new Map<unknown, unknown>()
  const variant = copyOf(payload, copies)
  for (const field of fields) {
    const holder = copies.get(field.holder) as Fields | undefined
    if (holder !== undefined) change?.(holder, String(field.place.key), field)
  }
  return answerOf(schema, variant)
}

/** Those of the fields that the schema reads. One that the payload lacks stays out of loops and spreads, so only its name can reach it. */
export function* fieldsRead<T extends Field>(
  schema: object,
  payload: unknown,
  fields: readonly T[],
): Work<ReadonlySet<T>> {
  const read = new Set<T>()
  if (fields.length === 0) return read
  yield* tryVariant(schema, payload, fields, (holder, key, field) => {
    const enumerable = Object.hasOwn(holder, key)
    const value = enumerable ? holder[key] : undefined
    const set = (next: unknown): unknown =>
      Object.defineProperty(holder, key, { value: next, writable: true, enumerable: true })
    Object.defineProperty(holder, key, {
      configurable: true,
      enumerable,
      get: () => (read.add(field), value),
      set,
    })
  })
  return read
}

/** Groups the fields that have the same path, apart from the positions in lists. So a trial serves all rows of a list. */
export function groupByPath<T extends Field>(fields: readonly T[]): T[][] {
  const numbers = new Map<string, number>()
  const known = new Map<Place, number>()
  const numberOf = (place: Place): number => {
    const outer = place.holder === undefined ? -1 : (known.get(place.holder) ?? numberOf(place.holder))
    const path = `${String(outer)} ${typeof place.key === 'number' ? '*' : place.key}`
    const number = numbers.get(path) ?? numbers.size
    numbers.set(path, number)
    known.set(place, number)
    return number
  }
  return [...Map.groupBy(fields, ({ place }) => numberOf(place)).values()]
}
