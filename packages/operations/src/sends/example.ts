/* Shows the shape of a payload. Its values are placeholders, which need not pass the refinements of the schema. */
import type { MessageContract } from '@litebus/core'
import { encodeValue, withNotes } from '@litebus/core/internal'

type Schema = Readonly<Record<string, unknown>>

/** A Standard Schema that may also implement Standard JSON Schema. */
interface Exportable {
  readonly jsonSchema?: { input(options: object): Schema }
}

/** An example has at most this many values, since a schema can be large or recursive. */
const maxValues = 200

const textsByFormat: ReadonlyMap<unknown, string> = new Map([
  ['date-time', '2030-01-31T09:00:00Z'],
  ['date', '2030-01-31'],
  ['email', 'name@example.com'],
  ['uri', 'https://example.com/'],
  ['uuid', '00000000-0000-4000-8000-000000000000'],
])

/** The keyword under which an export keeps the library's name for a type that JSON Schema lacks. */
const typeKeyword = 'x-type'
const valuesByType: ReadonlyMap<unknown, unknown> = new Map<unknown, unknown>([
  ['date', new Date('2030-01-31T09:00:00Z')],
  ['bigint', 1n],
  ['set', new Set()],
  ['map', new Map()],
])

interface Exported {
  readonly jsonSchema: Record<string, unknown>
  readonly zodSchema: { readonly _zod: { readonly def: { readonly type: string } } }
  readonly valibotSchema: { readonly type: string }
}

/** The options of zod, valibot and ArkType. Each would otherwise refuse the whole schema for one such type. */
const libraryOptions = {
  unrepresentable: 'any',
  override({ jsonSchema, zodSchema }: Exported): void {
    const { type } = zodSchema._zod.def
    if (valuesByType.has(type)) jsonSchema[typeKeyword] = type
  },
  errorMode: 'ignore',
  overrideSchema({ jsonSchema, valibotSchema: { type } }: Exported): void {
    if (valuesByType.has(type)) jsonSchema[typeKeyword] = type
  },
  fallback: ({ code, base, domain = code }: { code: string; base: Schema; domain?: string }) => ({
    ...base,
    [typeKeyword]: domain,
  }),
}

/** An example as indented JSON, with its type notes. Undefined without a schema, or if its library cannot export a JSON Schema. */
export function exampleOf({ schema }: Pick<MessageContract<unknown>, 'schema'>): string | undefined {
  try {
    const root = (schema?.['~standard'] as Exportable | undefined)?.jsonSchema?.input({
      target: 'draft-07',
      libraryOptions,
    })
    const value = root && valueOf(root, { root, left: maxValues }, [])
    return value == null ? undefined : JSON.stringify(JSON.parse(withNotes(encodeValue(value))), undefined, 2)
  } catch {
    // The standard lets a library throw for a schema or draft that it does not support.
    return undefined
  }
}

const schemaOf = (value: unknown): Schema => Object(value) as Schema
const listOf = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : [])

/** `open` has the references that lead to this schema. */
function valueOf(
  schema: Schema,
  walk: { readonly root: Schema; left: number },
  open: readonly string[],
): unknown {
  const { $ref: reference, examples, enum: values, anyOf, oneOf, allOf, type, items, properties } = schema
  if ((walk.left -= 1) < 0) return undefined
  const inner = (other: unknown): unknown => valueOf(schemaOf(other), walk, open)
  if (typeof reference === 'string') {
    const target = reference
      .split('/')
      .slice(1)
      .reduce((parent, name) => schemaOf(parent[name]), walk.root)
    return open.includes(reference) ? undefined : valueOf(target, walk, [...open, reference])
  }
  const given = [
    valuesByType.get(schema[typeKeyword]),
    schema['const'],
    ...listOf(examples),
    schema['default'],
    ...listOf(values),
  ].find((one) => one !== undefined)
  if (given !== undefined) return given
  const alternatives = listOf(anyOf ?? oneOf)
  if (alternatives.length > 0) return inner(alternatives.find((one) => schemaOf(one)['type'] !== 'null'))
  if (type === undefined && allOf !== undefined)
    return listOf(allOf)
      .map(inner)
      .reduce((a, b) => (typeof a === 'object' && typeof b === 'object' ? { ...a, ...b } : a))
  switch ([type].flat().find((one) => one !== 'null')) {
    case 'object':
      return Object.fromEntries(Object.entries(schemaOf(properties)).map(([name, one]) => [name, inner(one)]))
    case 'array':
      return [items ?? []]
        .flat()
        .map(inner)
        .filter((one) => one !== undefined)
    case 'string':
      return textsByFormat.get(schema['format']) ?? 'text'
    case 'integer':
    case 'number':
      return Math.min(Math.max(1, Number(schema['minimum'] ?? 1)), Number(schema['maximum'] ?? Infinity))
    case 'boolean':
      return false
    default:
      return null
  }
}
