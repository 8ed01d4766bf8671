/* jsoncompat answers only yes or no. To name the field, this pairs the parts of two schemas, and asks it about each pair. */
import { isDeepStrictEqual } from 'node:util'
import { uncheckedKeyword } from '@litebus/core/internal'
import { plain } from '../terminal.ts'
import type { IsSubset } from './is-subset.ts'
import { nothing, recursionKeyword, type Schema } from './read-schema.ts'
import { isWithinBounds, refusalOf, refusedValues } from './simple-values.ts'

/** A place where a reader refuses, or may refuse, what a writer allows. */
export interface Difference {
  readonly severity: 'conflict' | 'unchecked'
  /** Such as `items[].price`; empty for the whole payload. */
  readonly field: string
  readonly problem: string
  /** The schemas of that place. */
  readonly evidence: unknown
}

interface ComparedField extends Pick<Difference, 'evidence'> {
  readonly field: string
  readonly isSubset: IsSubset
}

/** The keywords that jsoncompat decides exactly. It answers no if it finds no proof. */
const exact =
  /^(?:type|enum|(?:exclusiveM|m)(?:in|ax)imum|multipleOf|m(?:in|ax)(?:Length|Items|Properties)|uniqueItems)$/u
/** For these, it may wrongly answer yes. It also ignores `format`. */
const objectKeywords = ['properties', 'additionalProperties', 'patternProperties', 'propertyNames']
const runsCode =
  'A schema may run code that JSON Schema does not describe, such as a refinement or transform.'

/** Assumes that a writer sends only the fields that it declares, unless it explicitly allows others. */
export function compareSchemas(writer: Schema, reader: Schema, isSubset: IsSubset): Difference[] {
  const place = { field: '', isSubset, evidence: [writer, reader] }
  const differences = compare(writer, reader, place)
  return mentions(reader, recursionKeyword) && !isSame(writer, reader)
    ? [...differences, ...unchecked(place, 'The schemas are recursive, and differ.')]
    : differences
}

function compare(writer: Schema, reader: Schema, given: ComparedField): Difference[] {
  const place = { ...given, evidence: [writer, reader] }
  if (isSame(reader, {}) || writer === nothing) return []
  if (isSame(writer, reader) && !mentions(reader, uncheckedKeyword)) return []
  if (reader === nothing) return conflict(place, 'The writer may send it, and the reader forbids it.')
  if (converts(writer) || converts(reader)) return unchecked(place, runsCode)
  if (uncheckedKeyword in writer || uncheckedKeyword in reader) {
    const differences = compare(without(writer, uncheckedKeyword), without(reader, uncheckedKeyword), place)
    return [...differences, ...unchecked(place, runsCode)]
  }
  const written = branchesOf(writer)
  if (written !== undefined) return written.flatMap((branch) => compare(branch, reader, place))
  const candidates = branchesOf(reader)?.filter((branch) => !areDisjoint(writer, branch))
  if (candidates !== undefined) return compareWithUnion(writer, reader, candidates, place)
  if ([writer, reader].every((one) => one['type'] === 'object' && !('patternProperties' in one)))
    return compareObjects(writer, reader, place)
  if ([writer, reader].every((one) => one['type'] === 'array')) return compareArrays(writer, reader, place)
  return compareValues(writer, reader, place)
}

function compareWithUnion(
  writer: Schema,
  reader: Schema,
  candidates: readonly Schema[],
  place: ComparedField,
): Difference[] {
  const [first, ...others] = candidates.map((branch) => compare(writer, branch, place))
  if (first === undefined)
    return conflict(place, writer.enum ? refusalOf(writer.enum) : mismatch(writer, reader))
  if (others.length === 0) return first
  const isAccepted = reader.oneOf === undefined && [first, ...others].some(({ length }) => length === 0)
  return isAccepted ? [] : compareValues(writer, reader, place)
}

function compareObjects(writer: Schema, reader: Schema, place: ComparedField): Difference[] {
  const [written, read] = [fieldsOf(writer), fieldsOf(reader)]
  const { additionalProperties: otherWritten = nothing } = writer
  const { additionalProperties: otherRead = {} } = reader
  const at = (name: string): ComparedField => ({
    ...place,
    field: place.field === '' ? name : `${place.field}.${name}`,
    evidence: [written.get(name), read.get(name), otherWritten],
  })
  const unread = [...written.keys()].filter((name) => !read.has(name))
  const ofField = (name: string): Difference[] => {
    const [sent, expected = otherRead] = [written.get(name), read.get(name)]
    if (reader.required?.includes(name) === true && writer.required?.includes(name) !== true)
      return converts(expected)
        ? unchecked(at(name), runsCode)
        : conflict(
            at(name),
            `The reader requires it, and the writer ${sent ? 'may omit' : 'does not declare'} it.`,
          )
    if (sent !== undefined) return compare(sent, expected, at(name))
    // Its code may also run for an absent field.
    if (uncheckedKeyword in expected) return unchecked(at(name), runsCode)
    if (unread.length > 0)
      return unchecked(
        at(name),
        `The writer does not declare it, and may call it ${unread.slice(0, 5).join(' or ')}.`,
      )
    return compare(otherWritten, expected, at(name)).length === 0
      ? []
      : unchecked(at(name), 'The writer does not declare it, but allows other fields.')
  }
  const rest = (schema: Schema): Schema => without(schema, 'properties', 'required', 'additionalProperties')
  return [
    ...[...new Set([...read.keys(), ...unread, ...(reader.required ?? [])])].flatMap(ofField),
    ...compare(otherWritten, otherRead, at('*')),
    // Limits on the number and names of fields may follow from the writer's declared fields.
    ...compareValues(rest(writer), rest(reader), {
      ...place,
      evidence: [[...written.keys()], writer.required, rest(writer), rest(reader)],
    }).map((one): Difference => ({
      ...one,
      severity: 'unchecked',
    })),
  ]
}

function compareArrays(writer: Schema, reader: Schema, place: ComparedField): Difference[] {
  const length = Math.max(writer.prefixItems?.length ?? 0, reader.prefixItems?.length ?? 0)
  const itemOf = (schema: Schema, index: number): Schema => schema.prefixItems?.[index] ?? schema.items ?? {}
  const rest = (schema: Schema): Schema => without(schema, 'prefixItems', 'items')
  return [
    ...Array.from({ length: Math.min(length + 1, writer.maxItems ?? Infinity) }, (_, index) =>
      compare(itemOf(writer, index), itemOf(reader, index), {
        ...place,
        field: `${place.field}[${index < length ? String(index) : ''}]`,
      }),
    ).flat(),
    ...compareValues(rest(writer), rest(reader), place),
  ]
}

function compareValues(writer: Schema, reader: Schema, place: ComparedField): Difference[] {
  const refused = refusedValues(writer, reader)
  if (refused !== undefined) return refused.length === 0 ? [] : conflict(place, refusalOf(refused))
  if (areDisjoint(writer, reader)) return conflict(place, mismatch(writer, reader))
  if (mentions([writer, reader], uncheckedKeyword)) return unchecked(place, runsCode)
  if (isSame(writer, reader)) return []
  const shared = ['format', 'pattern', 'propertyNames'].filter((keyword) =>
    isDeepStrictEqual(writer[keyword], reader[keyword]),
  )
  const [supplied, demanded] = [without(writer, ...shared), without(reader, ...shared)]
  const isExact = (schema: Schema): boolean => Object.keys(schema).every((keyword) => exact.test(keyword))
  const trustsYes = !mentions(demanded, 'format')
  const trustsNo = isExact(writer) && isExact(without(reader, 'format', 'pattern'))
  const answer =
    !(trustsYes || trustsNo) || objectKeywords.some((keyword) => mentions(demanded, keyword))
      ? undefined
      : (isWithinBounds(supplied, demanded) ?? place.isSubset(supplied, demanded))
  if (answer === true && trustsYes) return []
  return answer === false && trustsNo
    ? conflict(place, mismatch(writer, reader))
    : unchecked(place, `${mismatch(writer, reader)} These cannot be compared.`)
}

/** The alternatives of a schema that is only a union. */
function branchesOf(schema: Schema): readonly Schema[] | undefined {
  const { type, anyOf, oneOf } = schema
  if (Array.isArray(type) && schema.enum === undefined)
    return type.map((one: unknown) => ({ ...schema, type: one }))
  return Object.keys(schema).length === 1 ? (anyOf ?? oneOf) : undefined
}

/** True only if type, constants or a discriminating field rule out a common value. */
export function areDisjoint(a: Schema, b: Schema): boolean {
  if (converts(a) || converts(b)) return false
  const types = [a, b].map(({ type }) => (type === 'integer' ? 'number' : type))
  if (types.every((type) => typeof type === 'string') && types[0] !== types[1]) return true
  if (a.enum && b.enum)
    return !a.enum.some((value) => b.enum?.some((other) => isDeepStrictEqual(value, other)))
  return (
    types[0] === 'object' &&
    (a.required ?? []).some((name) => {
      const [left, right] = [a.properties?.[name], b.properties?.[name]]
      return left?.enum !== undefined && right?.enum !== undefined && areDisjoint(left, right)
    })
  )
}

function mismatch(writer: Schema, reader: Schema): string {
  return `The writer allows ${plain(JSON.stringify(writer), 200)}, and the reader ${plain(JSON.stringify(reader), 200)}.`
}

const conflict = ({ field, evidence }: ComparedField, problem: string): Difference[] => [
  { severity: 'conflict', field, problem, evidence },
]
const unchecked = ({ field, evidence }: ComparedField, problem: string): Difference[] => [
  { severity: 'unchecked', field, problem, evidence },
]
const converts = (schema: Schema): boolean => schema[uncheckedKeyword] === 'conversion'
const fieldsOf = (schema: Schema): ReadonlyMap<string, Schema> =>
  new Map(Object.entries(schema.properties ?? {}))
const isSame = (a: Schema, b: Schema): boolean => JSON.stringify(a) === JSON.stringify(b)
const mentions = (schema: object, keyword: string): boolean =>
  JSON.stringify(schema).includes(`"${keyword}":`)
const without = (schema: Schema, ...keywords: readonly string[]): Schema =>
  Object.fromEntries(Object.entries(schema).filter(([keyword]) => !keywords.includes(keyword)))
