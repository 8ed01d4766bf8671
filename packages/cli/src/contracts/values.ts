/* What a reader gets for values whose JSON it accepts: their types, and their defaults. */
import { uncheckedKeyword } from '@litebus/core/internal'
import { plain } from '../terminal.ts'
import { issue, type Issue } from './issue.ts'
import { areDisjoint } from './compare-schemas.ts'
import { notes, nothing, type Schema } from './read-schema.ts'

/** A place that both schemas declare. */
interface SharedPlace {
  readonly field: string
  readonly writer: Schema
  readonly reader: Schema
  /** Whether the reader allows the field to be absent. */
  readonly isOptional?: boolean
}

/**
 * Pairs the fields and items of two schemas, through the variants that can have a value in common. `withRest` also pairs
 * what only one side names with what the other declares for all further members.
 */
function* sharedPlaces(place: SharedPlace, withRest = false): Generator<SharedPlace> {
  yield place
  const { field } = place
  for (const writer of variantsOf(place.writer))
    for (const reader of variantsOf(place.reader).filter((one) => !areDisjoint(writer, one))) {
      const prefix = field === '' ? '' : `${field}.`
      const written = new Map(Object.entries(writer.properties ?? {}))
      const inner = (name: string, a?: Schema, b?: Schema, more = {}): Iterable<SharedPlace> =>
        a && b ? sharedPlaces({ field: name, writer: a, reader: b, ...more }, withRest) : []
      for (const [name, read] of Object.entries(reader.properties ?? {}))
        yield* inner(prefix + name, written.get(name), read, {
          isOptional: reader.required?.includes(name) !== true,
        })
      for (const [index, read] of reader.prefixItems?.entries() ?? [])
        yield* inner(`${field}[${String(index)}]`, writer.prefixItems?.[index] ?? writer.items, read)
      if (withRest) {
        const read = new Map(Object.entries(reader.properties ?? {}))
        for (const [name, one] of written)
          if (!read.has(name)) yield* inner(prefix + name, one, reader.additionalProperties)
        for (const [name, one] of read)
          if (!written.has(name)) yield* inner(prefix + name, writer.additionalProperties, one)
        for (const [index, one] of writer.prefixItems?.entries() ?? [])
          if (reader.prefixItems?.[index] === undefined)
            yield* inner(`${field}[${String(index)}]`, one, reader.items)
      }
      yield* inner(`${field}[]`, writer.items, reader.items)
      yield* inner(`${prefix}*`, writer.additionalProperties, reader.additionalProperties)
    }
}

function variantsOf(schema: Schema): readonly Schema[] {
  return (
    (schema.anyOf ?? schema.oneOf ?? (schema['allOf'] as Schema[] | undefined))?.flatMap(variantsOf) ?? [
      schema,
    ]
  )
}

/** Finds the types and the defaults that differ. */
export function checkValues(writer: Schema, reader: Schema): Issue[] {
  const issuesOf = (check: typeof checkType, withRest: boolean): Issue[] =>
    [...sharedPlaces({ field: '', writer, reader }, withRest)].flatMap((place) =>
      check(place).map((one) => ({ ...one, field: place.field || undefined, evidence: null })),
    )
  return [...issuesOf(checkType, true), ...issuesOf(checkDefault, false)]
}

/** The types that a body carries with a note, as the keyword quotes them. */
const notedTypes = /^"(?:date|bigint|set|map|nan)"$/u

/** A date and its text have the same JSON, so only their notes tell them apart. */
function checkType({ writer, reader }: SharedPlace): Issue[] {
  const [written, read] = [writer, reader].map((schema) =>
    variantsOf(schema).filter(({ type }) => type !== 'null'),
  ) as [Schema[], Schema[]]
  const typeOf = (schema: Schema): string | undefined => schema[notes]?.nonJson
  const lost = [...read, ...written].map(typeOf).find((type) => type !== undefined && !notedTypes.test(type))
  if (lost !== undefined) {
    const isRequired = read.every((one) => typeOf(one) === lost)
    return issue(
      isRequired ? 'conflict' : 'warning',
      `${isRequired ? 'The reader requires' : 'A schema allows'} the type ${lost}, which a body cannot carry.`,
      'Declare another type, or give the contract a serializer.',
    )
  }
  // Such a reader takes any value, or runs code that may.
  const isOpen = (one: Schema): boolean =>
    typeOf(one) === undefined &&
    (one[uncheckedKeyword] === 'conversion' || (one['type'] ?? one.enum) === undefined)
  if (read.length === 0 || read.some(isOpen)) return []
  const accepted = new Set(read.map(typeOf))
  const refused = written.find((one) => one !== nothing && !accepted.has(typeOf(one)))
  if (refused === undefined) return []
  const remedy = 'Declare the same type on both sides, or let the reader take both, as z.coerce.date() does.'
  const problem =
    typeOf(refused) === undefined
      ? `The reader requires the type ${[...accepted].join(' or ')}, and the writer sends plain JSON.`
      : `The writer sends the type ${String(typeOf(refused))}, which the reader does not declare.`
  return issue('conflict', problem, remedy)
}

/** A message has the writer's input, so only the reader's default is applied. */
function checkDefault({ writer, reader, isOptional }: SharedPlace): Issue[] {
  const [meant, read] = [writer[notes]?.default, reader[notes]?.default]
  if (meant === undefined || meant === read || (read === undefined && isOptional !== true)) return []
  return issue(
    'warning',
    `If it is omitted, the writer means ${plain(meant, 200)}, and the reader gets ${plain(read ?? 'nothing', 200)}.`,
    'Make the writer always send it, or raise the version and add an upcaster.',
  )
}

/** The optional fields of a reader that a former writer declares, and no current one. A required one is a conflict anyway. */
export function lostFields(reader: Schema, former: Schema, current: readonly Schema[]): string[] {
  const placesOf = (writer: Schema): SharedPlace[] => [...sharedPlaces({ field: '', writer, reader })]
  const supplied = new Set(current.flatMap(placesOf).map((place) => place.reader))
  return placesOf(former).flatMap((place) =>
    place.isOptional === true && !supplied.has(place.reader) ? place.field : [],
  )
}
