/* What a reader gets for the values that it accepts, or would accept before they pass through JSON. */
import { plain } from '../terminal.ts'
import type { Issue } from './issue.ts'
import { areDisjoint } from './compare-schemas.ts'
import { notes, type Schema } from './read-schema.ts'

/** A place that both schemas declare. */
interface SharedPlace {
  readonly field: string
  readonly writer: Schema
  readonly reader: Schema
  /** Whether the reader allows the field to be absent. */
  readonly isOptional?: boolean
}

/** Pairs the fields and items of two schemas, through the variants that can have a value in common. */
function* sharedPlaces(place: SharedPlace): Generator<SharedPlace> {
  yield place
  const { field } = place
  for (const writer of variantsOf(place.writer))
    for (const reader of variantsOf(place.reader).filter((one) => !areDisjoint(writer, one))) {
      const prefix = field === '' ? '' : `${field}.`
      const written = new Map(Object.entries(writer.properties ?? {}))
      const inner = (name: string, a?: Schema, b?: Schema, more = {}): Iterable<SharedPlace> =>
        a && b ? sharedPlaces({ field: name, writer: a, reader: b, ...more }) : []
      for (const [name, read] of Object.entries(reader.properties ?? {}))
        yield* inner(prefix + name, written.get(name), read, {
          isOptional: reader.required?.includes(name) !== true,
        })
      for (const [index, read] of reader.prefixItems?.entries() ?? [])
        yield* inner(`${field}[${String(index)}]`, writer.prefixItems?.[index] ?? writer.items, read)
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

/** Finds the types that JSON cannot carry, and the defaults that differ. */
export function checkValues(writer: Schema, reader: Schema): Issue[] {
  return [...sharedPlaces({ field: '', writer, reader })].flatMap((place) =>
    [...checkType(place), ...checkDefault(place)].map((one) => ({
      ...one,
      field: place.field || undefined,
      evidence: null,
    })),
  )
}

function checkType({ writer, reader }: SharedPlace): Issue[] {
  const typesOf = (schema: Schema) =>
    variantsOf(schema)
      .filter(({ type }) => type !== 'null')
      .map((one) => one[notes]?.nonJson)
  const remedy =
    'Declare the JSON form, such as text or a list, and transform that; or give the contract a serializer.'
  const [expected, ...others] = typesOf(reader)
  if (expected !== undefined && !others.includes(undefined))
    return [
      {
        severity: 'conflict',
        problem: `The reader requires the type ${expected}, which JSON cannot carry.`,
        remedy,
      },
    ]
  // A date arrives as text.
  const lost = typesOf(writer).find((type) => type !== undefined && type !== '"date"')
  return lost === undefined
    ? []
    : [
        {
          severity: 'warning',
          problem: `The writer allows the type ${lost}, which JSON cannot carry.`,
          remedy,
        },
      ]
}

/** A message has the writer's input, so only the reader's default is applied. */
function checkDefault({ writer, reader, isOptional }: SharedPlace): Issue[] {
  const [meant, read] = [writer[notes]?.default, reader[notes]?.default]
  if (meant === undefined || meant === read || (read === undefined && isOptional !== true)) return []
  return [
    {
      severity: 'warning',
      problem: `If it is omitted, the writer means ${plain(meant, 200)}, and the reader gets ${plain(read ?? 'nothing', 200)}.`,
      remedy: 'Make the writer always send it, or raise the version and add an upcaster.',
    },
  ]
}

/** The optional fields of a reader that a former writer declares, and no current one. A required one is a conflict anyway. */
export function lostFields(reader: Schema, former: Schema, current: readonly Schema[]): string[] {
  const placesOf = (writer: Schema): SharedPlace[] => [...sharedPlaces({ field: '', writer, reader })]
  const supplied = new Set(current.flatMap(placesOf).map((place) => place.reader))
  return placesOf(former).flatMap((place) =>
    place.isOptional === true && !supplied.has(place.reader) ? place.field : [],
  )
}
