/* Reads the schemas of valibot, whose members are part of its API. */
import { anything, unknownCode, type Default, type Outline, type Shape } from './outline.ts'

/** A schema or action of valibot. */
export interface ValibotNode {
  readonly kind: string
  readonly type: string
  readonly async?: boolean
  readonly pipe?: readonly [ValibotNode, ...ValibotNode[]]
  readonly entries?: Readonly<Record<string, object>>
  readonly items?: Readonly<Record<string, object>>
  readonly item?: object
  readonly key?: object | string
  readonly value?: object
  readonly rest?: object
  readonly wrapped?: object
  readonly options?: readonly object[]
  readonly literal?: unknown
  readonly default?: unknown
  readonly getter?: (input: unknown) => object
}

const scalars = /^(?:string|number|bigint|boolean|symbol|date|null|undefined|void|never|nan)$/u
const optionals = /^(?:optional|exact_optional|nullish|undefinedable)$/u

/** The outline of a node. `resultForNothing` validates `undefined` with it. */
export function outlineOfValibot(node: ValibotNode, resultForNothing: () => unknown): Outline {
  const outline = withoutFallback(node)
  if (!('fallback' in node) || outline.default !== undefined) return outline
  return { ...outline, converts: true, default: { make: resultForNothing, bypasses: node } }
}

function withoutFallback(node: ValibotNode): Outline {
  const { type, pipe, wrapped, options, getter } = node
  if (pipe !== undefined) {
    const [first, second] = pipe
    const takesAnything = /^(?:any|unknown)$/u.test(first.type) && !first.pipe
    // Nothing reads the value before the second node does.
    const isTransparent = takesAnything && second?.kind === 'schema'
    const later = takesAnything && !isTransparent && pipe.slice(1).find(({ kind }) => kind === 'schema')
    // This is the counterpart of `z.preprocess`.
    if (later) return { ...unknownCode, inner: [later] }
    return {
      inner: [isTransparent ? second : first],
      converts: pipe
        .slice(1)
        .some((item) => /^(?:transformation|schema)$/u.test(item.kind) && !isLabel(item)),
    }
  }
  if (scalars.test(type)) return {}
  if (type === 'literal') return { literals: [node.literal] }
  if (type === 'picklist' || type === 'enum') return { literals: options }
  if (wrapped !== undefined) {
    const fillsNull = /^null(?:able|ish)$/u.test(type) && node.default !== undefined
    return { inner: [wrapped], default: defaultOf(node), fillsNull }
  }
  if (options !== undefined) return { inner: options }
  if (getter !== undefined) return node.async === true ? unknownCode : { innerFor: getter }
  const shape = shapeOf(node)
  return shape === undefined ? { reads: 'all' } : { shape }
}

/** These transformations change only the type. */
function isLabel({ type }: ValibotNode): boolean {
  return /^(?:brand|flavor|readonly)$/u.test(type)
}

function defaultOf({ type, default: given }: ValibotNode): Default | null | undefined {
  if (!optionals.test(type)) return undefined
  if (given === undefined) return null
  return { make: () => (typeof given === 'function' ? (given as () => unknown)() : given) }
}

function shapeOf({ type, entries, items, item, key, value, rest }: ValibotNode): Shape | undefined {
  const others = type.startsWith('loose') ? anything : (rest ?? item ?? value)
  const keys = key as object | undefined
  if (type === 'set' || type === 'map') return { kind: type, keys, rest: value }
  if (type === 'record' || entries !== undefined)
    return { kind: 'object', named: entries, keys, rest: others }
  return (items ?? item) && { kind: 'list', named: items, rest: others }
}
