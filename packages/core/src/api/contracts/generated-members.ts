/*
 * Finds the members that a schema has added to a payload, and puts them into a later result of that schema.
 *
 * The work has to grow with the size of the payload, and no faster, because each run of a workflow repeats it. So no function
 * here copies a container twice, or follows a path from the root for each member. None recurses, since a payload can have any depth.
 */
import { storedOf } from '../values/stand-in.ts'

/** The keys that lead from the root of a value to one of its members. */
type Path = readonly string[]

/** A member with its whole path. */
export type FullMember<T> = readonly [path: Path, value: T]

/**
 * A member with its place. In a list of members, `path` omits the first `shared` keys, which are those of the previous member.
 *
 * Example: after `[['rows', '0', 'tax'], 19]`, the member `[['1', 'tax'], 7, 1]` is at `rows.1.tax`.
 */
export type Member<T> = readonly [path: Path, value: T, shared?: number]

/** The members of a result that its input lacks. */
export interface Members<T> {
  /** The members with a short path, which is written in full. Releases that do not know `distant` read only these. */
  readonly generated: readonly FullMember<T>[]
  /** The other members, whose full paths could be far larger than the payload. */
  readonly distant?: readonly Member<T>[] | undefined
}

type Container = Record<string, unknown>

/** The most characters of a path that is written in full, with one for each separator. */
const maxFullPath = 250

/** Whether a value is an array or a plain object. */
export function isContainer(value: unknown): value is Container {
  if (typeof value !== 'object' || value === null || storedOf(value) !== undefined) return false
  const prototype = Reflect.getPrototypeOf(value)
  return Array.isArray(value) || prototype === null || Reflect.getPrototypeOf(prototype) === null
}

/** A container of the result that is being visited. */
interface Level {
  readonly input: Container
  readonly result: Container
  readonly keys: Iterator<string, undefined>
  /** The characters of its path. */
  readonly length: number
}

/** Lists the members of `result` that `input` lacks, except those for which `encode` returns nothing. */
export function findGenerated<T>(
  input: unknown,
  result: unknown,
  encode: (member: unknown) => readonly [T] | undefined,
): Members<T> {
  const generated: FullMember<T>[] = []
  const distant: Member<T>[] = []
  const levels: Level[] = []
  /** The key that is being visited on each level. */
  const path: string[] = []
  /** The inputs of the levels. A custom serializer may return a value that contains itself. */
  const ancestors = new Set<Container>()
  let shared = 0
  const enter = (given: unknown, made: unknown, length: number): void => {
    if (given === made || !isContainer(given) || !isContainer(made) || ancestors.has(given)) return
    ancestors.add(given)
    levels.push({ input: given, result: made, keys: Object.keys(made).values(), length })
  }
  enter(input, result, 0)
  for (let level = levels.at(-1); level !== undefined; level = levels.at(-1)) {
    const key = level.keys.next().value
    if (key === undefined) {
      ancestors.delete(level.input)
      levels.pop()
      continue
    }
    const depth = levels.length - 1
    const length = level.length + key.length + 1
    path[depth] = key
    shared = Math.min(shared, depth)
    if (Object.hasOwn(level.input, key)) {
      enter(level.input[key], level.result[key], length)
      continue
    }
    const encoded = encode(level.result[key])
    if (encoded === undefined) continue
    if (length <= maxFullPath) generated.push([path.slice(0, depth + 1), encoded[0]])
    else {
      distant.push([path.slice(shared, depth + 1), encoded[0], shared])
      shared = depth
    }
  }
  return { generated, ...(distant.length > 0 && { distant }) }
}

/**
 * Returns `result` with the values of `members`. A member that is gone stays so, and one with another type keeps its new value.
 * With `input`, only the members that this input lacks are replaced. `result` is not changed, since a schema may have frozen it.
 */
export function withMembers<T>(
  result: unknown,
  members: readonly Member<T>[],
  decode: (stored: T) => unknown,
  input?: { readonly value: unknown },
): unknown {
  const copies = new Set<unknown>()
  const ownCopy = (holder: Container | undefined, key: string): Container | undefined => {
    const child = childOf(holder, key)
    if (holder === undefined || child === undefined || copies.has(child)) return child
    const copy = Array.isArray(child) ? child.slice() : { ...child }
    copies.add(copy)
    holder[key] = copy
    return copy as Container
  }
  const root = { value: result }
  const holderInResult = holderFinder(root, ownCopy)
  const holderInInput = input && holderFinder(input, childOf)
  for (const member of members) {
    const [holder, given] = [holderInResult(member), holderInInput?.(member)]
    const key = member[0].at(-1) ?? ''
    if (holder === undefined || !Object.hasOwn(holder, key)) continue
    if (input !== undefined && (given === undefined || Object.hasOwn(given, key))) continue
    const [present, first] = [holder[key], decode(member[1])]
    if (typeof (present ?? first) === typeof (first ?? present)) holder[key] = first
  }
  return root.value
}

function childOf(holder: Container | undefined, key: string): Container | undefined {
  const child = holder !== undefined && Object.hasOwn(holder, key) ? holder[key] : undefined
  return isContainer(child) ? child : undefined
}

/** Returns a function that finds the container of a member in `root.value`. It has to be called for all members of a list, in their order. */
function holderFinder(
  root: { readonly value: unknown },
  enter: typeof childOf,
): (member: Member<unknown>) => Container | undefined {
  /** The containers on the path of the previous member. */
  const holders = [enter(root, 'value')]
  return ([path, , shared = 0]) => {
    holders.length = shared + 1
    for (let at = 0; at < path.length - 1; at++) holders.push(enter(holders.at(-1), path[at] ?? ''))
    return holders.at(-1)
  }
}
