/* Lists of values and bounds are most of all differences. They are compared here, which is quick and can name the difference. */
import { plain } from '../terminal.ts'
import type { Schema } from './read-schema.ts'

const maxNamed = 20
const simple = /^(?:type|(?:exclusiveM|m)(?:in|ax)imum|m(?:in|ax)(?:Length|Items))$/u

/** The values of the writer's enum that the reader refuses. Undefined unless the reader has only an enum, a type and bounds. */
export function refusedValues(writer: Schema, { enum: allowed, ...reader }: Schema): unknown[] | undefined {
  const { enum: values, ...written } = writer
  const isPlain = (value: unknown): boolean => typeof value !== 'object' || value === null
  if (values?.every(isPlain) !== true || !isSimple(written) || !isSimple(reader)) return undefined
  const set = allowed && new Set(allowed)
  return values.filter(
    (value) => accepts(written, value) && (set?.has(value) === false || !accepts(reader, value)),
  )
}

/** Names them. */
export function refusalOf(values: readonly unknown[]): string {
  const named = values.slice(0, maxNamed).map((value) => plain(JSON.stringify(value), 100))
  const more = values.length > maxNamed ? ` and ${String(values.length - maxNamed)} more` : ''
  return `The writer may send ${named.join(', ')}${more}, which the reader refuses.`
}

/** Whether the reader's bounds include the writer's. Undefined unless both have the same type, and only bounds besides. */
export function isWithinBounds(writer: Schema, reader: Schema): boolean | undefined {
  const { type } = writer
  if (typeof type !== 'string' || type !== reader['type'] || !isSimple(writer) || !isSimple(reader))
    return undefined
  const [written, read] = [boundsOf(writer, type), boundsOf(reader, type)]
  return ([0, 1] as const).every((side) => isAtMost(written[side], read[side]))
}

/** An upper bound. A lower one is negated. */
type Bound = readonly [limit: number, isExclusive: boolean]

function boundsOf(schema: Schema, type: string): readonly [lower: Bound, upper: Bound] {
  const limit = (keyword: string, sign: number): number => sign * Number(schema[keyword] ?? sign * Infinity)
  if (type !== 'number' && type !== 'integer') {
    const unit = { string: 'Length', array: 'Items' }[type] ?? ''
    return [
      [Math.min(0, limit(`min${unit}`, -1)), false],
      [limit(`max${unit}`, 1), false],
    ]
  }
  const tighter = (inclusive: number, exclusive: number): Bound =>
    type === 'integer'
      ? [Math.min(Math.floor(inclusive), Math.ceil(exclusive) - 1), false]
      : [Math.min(inclusive, exclusive), exclusive <= inclusive]
  return [
    tighter(limit('minimum', -1), limit('exclusiveMinimum', -1)),
    tighter(limit('maximum', 1), limit('exclusiveMaximum', 1)),
  ]
}

function isAtMost([limit, isExclusive]: Bound, [other, isOtherExclusive]: Bound): boolean {
  return limit < other || (limit === other && (isExclusive || !isOtherExclusive))
}

function accepts(schema: Schema, value: unknown): boolean {
  const type = value === null ? 'null' : typeof value
  const types = [schema['type'] ?? type].flat()
  if (!types.includes(type) && !(types.includes('integer') && Number.isInteger(value))) return false
  const size = typeof value === 'string' ? value.length : Number(value)
  const [lower, upper] = boundsOf(schema, type)
  return isAtMost([-size, false], lower) && isAtMost([size, false], upper)
}

function isSimple(schema: Schema): boolean {
  return Object.entries(schema).every(
    ([keyword, value]) => simple.test(keyword) && (keyword === 'type' || typeof value === 'number'),
  )
}
