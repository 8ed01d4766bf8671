import { isDeepStrictEqual } from 'node:util'
import { nonJsonKeyword, notesKey, omittedKeyword, uncheckedKeyword } from '@litebus/core/internal'
import { isObject, type DocumentNode } from './document-node.ts'

/** The key of what a schema says besides validation. As a symbol, it is not in its JSON text. */
export const notes: unique symbol = Symbol('notes')

/** A JSON Schema of draft 2020-12 without references and annotations. Equal schemas have the same JSON text. */
export interface Schema {
  readonly properties?: Readonly<Record<string, Schema>>
  readonly required?: readonly string[]
  readonly additionalProperties?: Schema
  readonly items?: Schema
  readonly prefixItems?: readonly Schema[]
  readonly maxItems?: number
  readonly anyOf?: readonly Schema[]
  readonly oneOf?: readonly Schema[]
  readonly enum?: readonly unknown[]
  /** Each as JSON text. */
  readonly [notes]?: Readonly<Partial<Record<keyof typeof noted, string>>>
  readonly [keyword: string]: unknown
}

/** The schema `false`. */
export const nothing: Schema = { not: {} }
/** Replaces a reference to an enclosing schema. Its value is the number of levels between them. */
export const recursionKeyword = 'x-litebus-recursion'

const annotations =
  /^(?:\$comment|\$defs|\$id|\$schema|default|definitions|deprecated|description|examples?|id|readOnly|title|writeOnly|x-.*)$/u
const withSchema = /^(?:additionalItems|additionalProperties|contains|else|if|items|not|propertyNames|then)$/u
const withSchemas = /^(?:allOf|anyOf|oneOf|prefixItems)$/u
const noted: Readonly<Record<'default' | 'omitted' | 'nonJson', string>> = {
  default: 'default',
  omitted: omittedKeyword,
  nonJson: nonJsonKeyword,
}
const maxDepth = 100
/** References can multiply the size of a small file. */
const maxSchemas = 500_000

/** Returns the reader of the draft-07 schemas of one document. */
export function createSchemaReader(): (node: DocumentNode) => Schema {
  let count = 0
  const read = (node: DocumentNode, parents: readonly unknown[]): Schema => {
    if (typeof node.value === 'boolean') return node.value ? {} : nothing
    if (parents.includes(node.value))
      return { [recursionKeyword]: parents.length - parents.indexOf(node.value) }
    if (parents.length > maxDepth) node.refuse(`at most ${String(maxDepth)} levels`, 'more')
    if ((count += 1) > maxSchemas) node.refuse(`at most ${String(maxSchemas)} schemas in a file`, 'more')
    const child = (inner: DocumentNode): Schema => read(inner, [...parents, node.value])
    const isTuple = Array.isArray(node.at('items').value)
    const keywords = node.entries().flatMap(([keyword, value]): [string, unknown][] => {
      if (keyword === '$ref' || (annotations.test(keyword) && keyword !== uncheckedKeyword)) return []
      // Every name is a string.
      if (keyword === 'propertyNames' && isDeepStrictEqual(value.value, { type: 'string' })) return []
      if (isTuple && keyword === 'items') return [['prefixItems', value.items().map(child)]]
      if (isTuple && keyword === 'additionalItems') return [['items', child(value)]]
      if (keyword === 'const') return [['enum', [constantOf(value)]]]
      return [[keyword, valueOf(keyword, value, child)]]
    })
    const { allOf = [], ...own } = Object.fromEntries(keywords) as Schema & { allOf?: Schema[] }
    if (node.optional('$ref') !== undefined) allOf.push(child(node.target()))
    const isWrapper = allOf.length === 1 && Object.keys(own).every((keyword) => keyword === uncheckedKeyword)
    const schema: Schema = isWrapper || allOf.length === 0 ? { ...own, ...allOf[0] } : { ...own, allOf }
    const given = Object.entries(noted).filter(([, keyword]) => Object.hasOwn(node.value as object, keyword))
    const texts = given.map(
      ([name, keyword]) => [name, JSON.stringify(constantOf(node.at(keyword)), sortedKeys)] as const,
    )
    return given.length === 0
      ? schema
      : { ...schema, [notes]: { ...schema[notes], ...Object.fromEntries(texts) } }
  }
  return (node) => read(node, [])
}

function valueOf(keyword: string, value: DocumentNode, child: (node: DocumentNode) => Schema): unknown {
  if (keyword === 'maxItems') return value.integer()
  if (withSchema.test(keyword)) return child(value)
  if (withSchemas.test(keyword)) return value.items().map(child)
  if (keyword === 'properties' || keyword === 'patternProperties')
    return Object.fromEntries(
      // Readers take the notes off a body before they validate it.
      value.entries().flatMap(([name, inner]) => (name === notesKey ? [] : [[name, child(inner)]])),
    )
  if (keyword === 'required') return value.texts().sort()
  return keyword === 'enum' ? value.items().map(constantOf) : constantOf(value)
}

/** A value that is not a schema. Comparing or printing one that is nested too deeply would overflow the stack. */
function constantOf(node: DocumentNode): unknown {
  const isTooDeep = (value: unknown, depth: number): boolean =>
    typeof value === 'object' &&
    value !== null &&
    (depth > maxDepth || Object.values(value).some((one) => isTooDeep(one, depth + 1)))
  return isTooDeep(node.value, 1) ? node.refuse(`at most ${String(maxDepth)} levels`, 'more') : node.value
}

function sortedKeys(_: string, value: unknown): unknown {
  return isObject(value)
    ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
    : value
}
