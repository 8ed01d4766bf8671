import { omittedKeyword } from '@litebus/core/internal'
import { constraints, markCode, markType, type JsonSchema } from './marks.ts'

/** What `@valibot/to-json-schema` passes to its overrides. `errors` is set if it cannot export the item. */
interface Converted {
  readonly valibotSchema: { readonly type: string }
  readonly valibotAction: {
    readonly kind: string
    readonly type: string
    readonly requirement?: unknown
    readonly metadata?: object
  }
  readonly jsonSchema: JsonSchema
  readonly errors: readonly string[] | undefined
}

const onlyTypes = /^(?:brand|flavor|readonly)$/u
const keepsText = /^(?:trim.*|to_(?:low|upp)er_case|normalize)$/u

/**
 * Calls the export of valibot. For inputs, that would cut off a pipe at its first transform without a trace. So this exports whole
 * pipes, and afterwards restores each schema to what it was at that transform.
 */
export function exportValibot(run: (options: object) => JsonSchema): JsonSchema {
  const inputs = new Map<JsonSchema, JsonSchema>()
  const exported = run({
    errorMode: 'ignore',
    typeMode: 'ignore',
    overrideSchema({ valibotSchema, jsonSchema, errors }: Converted) {
      if ('fallback' in valibotSchema) markCode(jsonSchema, 'conversion')
      else if (errors !== undefined) markType(jsonSchema, valibotSchema.type)
      else if (valibotSchema.type === 'intersect') markCode(jsonSchema, 'refinement')
      else if (valibotSchema.type === 'loose_object') jsonSchema['additionalProperties'] = true
    },
    overrideAction({
      valibotAction: { kind, type, requirement, metadata = {} },
      jsonSchema,
      errors,
    }: Converted) {
      if (onlyTypes.test(type)) return
      // Two of these share a format.
      if (type.startsWith('iso_') && requirement instanceof RegExp)
        jsonSchema['pattern'] ??= requirement.source
      if (
        errors !== undefined ||
        inputs.has(jsonSchema) ||
        Object.keys(metadata).some((one) => constraints.test(one))
      )
        markCode(jsonSchema, 'refinement', [
          typeof requirement === 'number' ? `${type} ${String(requirement)}` : type,
        ])
      if (kind === 'transformation' && !keepsText.test(type) && !inputs.has(jsonSchema))
        inputs.set(jsonSchema, { ...jsonSchema })
    },
  })
  for (const [schema, input] of inputs)
    for (const keyword of Object.keys(schema))
      if (!['default', '$defs', omittedKeyword].includes(keyword)) schema[keyword] = input[keyword]
  return exported
}
