/* Schema libraries silently omit what JSON Schema cannot express. This marks those places, so that they never pass as compatible. */
import { uncheckedKeyword, type UncheckedCode } from '@litebus/core/internal'

type JsonSchema = Record<string, unknown>

/** A Standard Schema, which may also implement Standard JSON Schema. */
export interface ExportableSchema {
  readonly '~standard': {
    readonly vendor: string
    readonly jsonSchema?: { input(options: object): JsonSchema }
  }
  /** The definition of an ArkType schema. */
  readonly json?: unknown
}

/** A schema or check of zod 4, as `zod/v4/core` describes it for library authors. */
interface ZodNode {
  meta?(): object | undefined
  readonly _zod: {
    readonly optin?: string
    readonly def: {
      readonly type?: string
      readonly coerce?: boolean
      readonly in?: ZodNode
      readonly element?: ZodNode
      readonly checks?: readonly ZodNode[]
      readonly check?: string
      readonly pattern?: RegExp
    }
  }
}

const jsonTypes =
  /^(?:any|array|boolean|default|enum|intersection|lazy|literal|never|nonoptional|null|nullable|number|object|optional|pipe|prefault|readonly|record|string|template_literal|tuple|union|unknown)$/u
const exportedChecks =
  /^(?:greater_than|less_than|multiple_of|number_format|length_equals|max_length|min_length|string_format|describe|meta)$/u
/** Metadata can overwrite these keywords, without affecting validation. */
const constraints =
  /^(?:type|enum|const|format|pattern|required|items|properties|additional.+|exclusive.+|m(?:in|ax).+|.+Of)$/u
/** Code, flags, `undefined`, and the bare `object`, which includes arrays. */
const omittedByArkType =
  /"(?:predicate|morphs|flags)":|"unit":"undefined"|\{"domain":"object"\}|(?<!"(?:domain|unit|key)":)"object"/u
/** The parameters of URLs, JWTs and custom formats. */
const omittedParameters = ['hostname', 'protocol', 'alg', 'fn']

/** The JSON Schema of what senders pass, in the draft that AsyncAPI extends. Undefined if the library cannot export it. */
export function jsonSchemaOf(schema: ExportableSchema): JsonSchema | undefined {
  const { vendor, jsonSchema } = schema['~standard']
  let exported: JsonSchema | undefined
  try {
    exported = jsonSchema?.input({
      target: 'draft-07',
      ...(vendor === 'zod' && { libraryOptions: { unrepresentable: 'any', override: markZod } }),
    })
  } catch {
    // The standard lets a library throw for a schema or draft that it does not support.
    return undefined
  }
  const isComplete =
    vendor === 'zod' || (vendor === 'arktype' && !omittedByArkType.test(JSON.stringify(schema.json)))
  return (
    exported && { ...exported, $schema: undefined, ...(!isComplete && { [uncheckedKeyword]: 'refinement' }) }
  )
}

function markZod({ zodSchema, jsonSchema }: { zodSchema: ZodNode; jsonSchema: JsonSchema }): void {
  const code = codeIn(zodSchema)
  if (code !== undefined && jsonSchema[uncheckedKeyword] !== 'conversion') jsonSchema[uncheckedKeyword] = code
}

function codeIn(node: ZodNode): UncheckedCode | undefined {
  const { type = '', coerce, in: first, element, checks = [] } = node._zod.def
  if (!jsonTypes.test(type) || coerce === true || first?._zod.def.type === 'transform') return 'conversion'
  const formats = [node, ...checks].filter(({ _zod }) => _zod.def.check === 'string_format')
  const isIncomplete =
    type === 'pipe' ||
    type === 'prefault' ||
    // The export merges both sides, and loses that one of them is open.
    type === 'intersection' ||
    [node, ...checks].some(isOmittedCheck) ||
    // Only the last format is exported, and the patterns of the others.
    formats.slice(0, -1).some(({ _zod }) => _zod.def.pattern === undefined) ||
    // JSON turns an undefined item into null.
    element?._zod.optin !== undefined ||
    Object.keys(node.meta?.() ?? {}).some((keyword) => constraints.test(keyword))
  return isIncomplete ? 'refinement' : undefined
}

function isOmittedCheck({ _zod: { def } }: ZodNode): boolean {
  return (
    def.check !== undefined &&
    (!exportedChecks.test(def.check) ||
      /[imsuvy]/u.test(def.pattern?.flags ?? '') ||
      omittedParameters.some((name) => name in def))
  )
}
