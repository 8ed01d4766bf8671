/* Reads the schemas of zod 3, zod 4 and zod/mini by their definitions, as https://zod.dev/library-authors describes. */
import { anything, unknownCode, type Outline, type Shape } from './outline.ts'

/** A schema of zod 4, or of zod 3. */
export interface ZodNode {
  readonly _zod?: { readonly def: Definition }
  readonly _def?: Definition
}

type Fields = Readonly<Record<string, ZodNode>>

interface Definition {
  /** In zod 3, this is the inner node of an array or a brand. */
  readonly type?: string | ZodNode
  readonly typeName?: string
  readonly shape?: Fields | (() => Fields)
  readonly unknownKeys?: string
  readonly mode?: string
  readonly items?: Fields
  readonly options?: readonly ZodNode[]
  readonly effect?: { readonly type: string }
  readonly checks?: readonly { readonly kind?: string; readonly _zod?: { def: { check: string } } }[]
  readonly values?: readonly unknown[]
  readonly entries?: Readonly<Record<string, unknown>>
  readonly value?: unknown
  readonly defaultValue?: unknown
  readonly getter?: () => ZodNode
  readonly catchall?: ZodNode
  readonly element?: ZodNode
  readonly rest?: ZodNode | null
  readonly keyType?: ZodNode
  readonly valueType?: ZodNode
  readonly innerType?: ZodNode
  readonly schema?: ZodNode
  readonly in?: ZodNode
  readonly out?: ZodNode
  readonly left?: ZodNode
  readonly right?: ZodNode
}

const scalars =
  /^(?:string|number|int|bigint|boolean|symbol|date|null|undefined|void|never|nan|nativeenum|template_literal)$/u
const rewritingChecks = /^(?:overwrite|trim|toLowerCase|toUpperCase)$/u

const definitionOf = (node: ZodNode): Definition => node._zod?.def ?? node._def ?? {}

const takesAnything = (node: ZodNode): boolean => /^(?:any|unknown)$/u.test(typeOf(node))

function typeOf(node: ZodNode): string {
  const { typeName, type } = definitionOf(node)
  return typeName?.slice('Zod'.length).toLowerCase() ?? (type as string)
}

/** The outline of a node. `resultForNothing` validates `undefined` with it. */
export function outlineOfZod(node: ZodNode, resultForNothing: () => unknown): Outline {
  const [def, type] = [definitionOf(node), typeOf(node)]
  const converts = def.checks?.some(({ kind, _zod }) => rewritingChecks.test(_zod?.def.check ?? kind ?? ''))
  const common = { converts: converts === true }
  const shape = shapeOf(def, type)
  if (shape !== undefined) return { ...common, shape }
  if (type === 'enum') return { ...common, literals: def.values ?? Object.values(def.entries ?? {}) }
  if (scalars.test(type)) return common
  if (type === 'literal') return { ...common, literals: def.values ?? [def.value] }
  if (type === 'transform') return unknownCode
  if (def.in && def.out) return outlineOfPipe(def.in, def.out, 'transform' in def)
  if (def.schema)
    return def.effect?.type === 'preprocess'
      ? { ...unknownCode, inner: [def.schema] }
      : { inner: [def.schema], converts: def.effect?.type !== 'refinement' }
  const wrapped = def.innerType ?? def.getter?.() ?? (type === 'branded' ? (def.type as ZodNode) : undefined)
  const inner = def.options ?? (def.left && def.right ? [def.left, def.right] : wrapped && [wrapped])
  if (inner === undefined) return { ...common, reads: 'all' }
  const isZod3 = node._zod === undefined
  if (type === 'catch' || type === 'success')
    return {
      inner,
      converts: true,
      default: type === 'catch' ? { make: resultForNothing, bypasses: wrapped ?? node } : undefined,
    }
  if (type === 'optional' && isZod3) return { inner, default: null }
  if (type !== 'default' && type !== 'prefault') return { ...common, inner }
  // In zod 4, `defaultValue` is a getter.
  const make = isZod3 ? (def.defaultValue as () => unknown) : () => def.defaultValue
  return { ...common, inner, default: { make, ...(!isZod3 && type === 'default' && { bypasses: node }) } }
}

function shapeOf(def: Definition, type: string): Shape | undefined {
  const { shape, catchall, keyType: keys, valueType } = def
  switch (type) {
    case 'object': {
      const rest = catchall && typeOf(catchall) !== 'never' ? catchall : undefined
      const named = typeof shape === 'function' ? shape() : shape
      return {
        kind: 'object',
        named,
        rest: rest ?? (def.unknownKeys === 'passthrough' ? anything : undefined),
      }
    }
    case 'record':
      return { kind: 'object', keys, rest: def.mode === 'loose' ? anything : valueType }
    case 'array':
      return { kind: 'list', rest: def.element ?? (def.type as ZodNode) }
    case 'tuple':
      return { kind: 'list', named: def.items, rest: def.rest ?? undefined }
    case 'set':
    case 'map':
      return { kind: type, keys, rest: valueType }
    default:
      return undefined
  }
}

function outlineOfPipe(first: ZodNode, second: ZodNode, isCodec: boolean): Outline {
  const { checks = [], schema, in: source = schema, out, effect } = definitionOf(first)
  const transformsAnything =
    source && takesAnything(source) && (out ? typeOf(out) : effect?.type) === 'transform'
  // This is `z.preprocess`, or the same written as a pipe.
  if (typeOf(first) === 'transform' || (transformsAnything && typeOf(second) !== 'transform'))
    return { ...unknownCode, inner: [second] }
  // Nothing reads the value before the second node does.
  const isTransparent = !isCodec && takesAnything(first) && checks.length === 0
  return { inner: [isTransparent && typeOf(second) !== 'transform' ? second : first], converts: true }
}
