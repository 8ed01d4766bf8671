/* Schema libraries silently omit what JSON Schema cannot express. Those places are marked, so that they never pass as compatible. */
import {
  nonJsonKeyword,
  notesKey,
  omittedKeyword,
  uncheckedKeyword,
  type UncheckedCode,
} from '@litebus/core/internal'

export type JsonSchema = Record<string, unknown>

/** Metadata can overwrite these keywords, without affecting validation. */
export const constraints: RegExp =
  /^(?:type|enum|const|format|pattern|required|items|properties|additional.+|exclusive.+|m(?:in|ax).+|.+Of)$/u

/** Marks a place at which code runs. `omitted` names the kinds of that code. */
export function markCode(
  schema: JsonSchema,
  code: UncheckedCode,
  omitted: readonly string[] = [],
): JsonSchema {
  if (schema[uncheckedKeyword] !== 'conversion') schema[uncheckedKeyword] = code
  if (omitted.length > 0)
    schema[omittedKeyword] = [...((schema[omittedKeyword] ?? []) as string[]), ...omitted]
  return schema
}

/** What a body has for a type that its notes name. */
const wireForms: ReadonlyMap<string, JsonSchema> = new Map([
  ['date', { type: 'string', format: 'date-time' }],
  ['bigint', { type: 'string', pattern: '^-?[0-9]+$' }],
  ['set', { type: 'array' }],
  ['map', { type: 'array' }],
])

/** Marks a type that JSON Schema lacks. `hasChecks` says whether the schema restricts its values. */
export function markType(schema: JsonSchema, type: string, hasChecks = false): JsonSchema {
  if (/^(?:bigint|blob|date|file|function|map|nan|set|symbol)$/u.test(type)) schema[nonJsonKeyword] = type
  const form = wireForms.get(type)
  Object.assign(schema, form)
  // The items of a collection are not exported.
  if (form?.['type'] !== 'string') return markCode(schema, 'conversion')
  return hasChecks ? markCode(schema, 'refinement') : schema
}

/** Undoes {@link markType} where a serializer or other code decides the form of the value. */
export function unmarkType(schema: JsonSchema): JsonSchema {
  const form = wireForms.get(String(schema[nonJsonKeyword]))
  for (const keyword of [nonJsonKeyword, ...Object.keys(form ?? {})]) schema[keyword] = undefined
  return markCode(schema, 'conversion')
}

/** Tells the readers of a document about the member with the notes. A value that is no object is wrapped, which no keyword can say. */
export function describeNotes(root: JsonSchema): JsonSchema {
  const description = `Type notes for the values that are marked with ${nonJsonKeyword}.`
  return root['type'] === 'object'
    ? { ...root, properties: { ...(root['properties'] as object), [notesKey]: { description } } }
    : {
        ...root,
        $comment: `A body has the notes in the member ${notesKey}. Unless it is an object, it is wrapped in the member $value.`,
      }
}
