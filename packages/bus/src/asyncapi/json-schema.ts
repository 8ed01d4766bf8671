import { nonJsonKeyword } from '@litebus/core/internal'
import { describeNotes, markCode, markType, unmarkType, type JsonSchema } from './marks.ts'
import { exportValibot } from './valibot.ts'
import { zodOptions } from './zod.ts'

/** A Standard Schema, which may also implement Standard JSON Schema. */
export interface ExportableSchema {
  readonly '~standard': {
    readonly vendor: string
    readonly jsonSchema?: { input(options: object): JsonSchema }
  }
  /** The definition of an ArkType schema. */
  readonly json?: unknown
}

/** Code, flags, `undefined`, and the bare `object`, which includes arrays. */
const omittedByArkType =
  /"(?:predicate|morphs|flags)":|"unit":"undefined"|\{"domain":"object"\}|(?<!"(?:domain|unit|key)":)"object"/u

interface Fallback {
  readonly code: string
  readonly base: JsonSchema
  readonly domain?: string
  /** The bounds of a date. */
  readonly after?: unknown
  readonly before?: unknown
}

/** Without a fallback, ArkType exports nothing of a schema that has code or another type anywhere. */
const arkTypeOptions = {
  fallback: ({ code, base, domain = code, after, before }: Fallback) =>
    code === 'predicate' || code === 'morph'
      ? markCode({ ...base }, 'refinement', [code])
      : markType({ ...base }, domain, (after ?? before) !== undefined),
}

/** The JSON Schema of what senders pass, in the draft that AsyncAPI extends. Undefined if the library cannot export it. */
export function jsonSchemaOf(schema: ExportableSchema, hasSerializer: boolean): JsonSchema | undefined {
  const textOf = (): string =>
    JSON.stringify(markedExportOf(schema) ?? null, (_, value: unknown) =>
      hasSerializer && nonJsonKeyword in (Object(value) as object)
        ? unmarkType({ ...(value as JsonSchema) })
        : value,
    )
  try {
    const text = textOf()
    const exported = JSON.parse(text) as JsonSchema | null
    if (text.includes('"default":')) {
      // A default that reads the clock differs only after a millisecond.
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2)
      dropComputedDefaults(exported, JSON.parse(textOf()))
    }
    if (exported === null) return undefined
    const root = { ...exported, $schema: undefined }
    return text.includes(`"${nonJsonKeyword}":`) ? describeNotes(root) : root
  } catch {
    // The standard lets a library throw for a schema or draft that it does not support.
    return undefined
  }
}

function markedExportOf({
  '~standard': { vendor, jsonSchema },
  json,
}: ExportableSchema): JsonSchema | undefined {
  if (jsonSchema === undefined) return undefined
  const run = (libraryOptions?: object): JsonSchema =>
    jsonSchema.input({ target: 'draft-07', ...(libraryOptions && { libraryOptions }) })
  if (vendor === 'zod') return run(zodOptions)
  if (vendor === 'valibot') return exportValibot(run)
  if (vendor !== 'arktype') return markCode({ ...run() }, 'refinement')
  return omittedByArkType.test(JSON.stringify(json))
    ? markCode(run(arkTypeOptions), 'refinement')
    : run(arkTypeOptions)
}

/** Libraries export one value of a default that is a function, such as a new id. That would be a change in each document. */
function dropComputedDefaults(first: unknown, second: unknown, isKeywords = true): void {
  if (typeof first !== 'object' || first === null) return
  for (const [key, value] of Object.entries(first)) {
    const other = (Object(second) as JsonSchema)[key]
    if (key !== 'default' || !isKeywords)
      dropComputedDefaults(value, other, key !== 'properties' || !isKeywords)
    else if (JSON.stringify(value) !== JSON.stringify(other)) Reflect.deleteProperty(first, key)
  }
}
