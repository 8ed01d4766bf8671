/* Schema libraries silently omit what JSON Schema cannot express. Those places are marked, so that they never pass as compatible. */
import { nonJsonKeyword, omittedKeyword, uncheckedKeyword, type UncheckedCode } from '@litebus/core/internal'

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

/** Marks a type that JSON Schema lacks. */
export function markType(schema: JsonSchema, type: string): JsonSchema {
  if (/^(?:bigint|blob|date|file|function|map|nan|set|symbol)$/u.test(type)) schema[nonJsonKeyword] = type
  return markCode(schema, 'conversion')
}
