import { nonJsonKeyword, type UncheckedCode } from '@litebus/core/internal'
import { constraints, markCode, markType, unmarkType, type JsonSchema } from './marks.ts'

/** A schema or check of zod 4, as `zod/v4/core` describes it for library authors. */
interface ZodNode {
  meta?(): object | undefined
  readonly _zod: {
    readonly optin?: string
    readonly def: {
      readonly type?: string
      readonly coerce?: boolean
      readonly defaultValue?: unknown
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
/** The parameters of URLs, JWTs and custom formats. */
const omittedParameters = ['hostname', 'protocol', 'alg', 'fn']

/** The options of zod's export. */
export const zodOptions: object = { unrepresentable: 'any', override: mark }

function mark({ zodSchema, jsonSchema }: { zodSchema: ZodNode; jsonSchema: JsonSchema }): void {
  const { type = '', coerce, checks = [], in: first, defaultValue } = zodSchema._zod.def
  const code = codeIn(zodSchema)
  const omitted = checks
    .filter(isOmittedCheck)
    .map(({ _zod: { def } }) => `${def.check ?? ''}${def.pattern?.flags ?? ''}`)
  const isTyped = !jsonTypes.test(type) && coerce !== true && type !== 'catch'
  if (isTyped) markType(jsonSchema, type, checks.length > 0)
  if (code !== undefined && !(isTyped && omitted.length === 0))
    markCode(jsonSchema, isTyped ? 'refinement' : code, omitted)
  // These accept more than the schema that they wrap.
  if (nonJsonKeyword in jsonSchema && (type === 'catch' || first?._zod.def.type === 'transform'))
    unmarkType(jsonSchema)
  // The export omits the default of a schema with a transform.
  if (type === 'default' && typeof defaultValue !== 'bigint') jsonSchema['default'] ??= defaultValue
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
    // An undefined item is `null` with a note.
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
