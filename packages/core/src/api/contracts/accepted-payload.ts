/*
 * A workflow decodes its payload, its signals and the results of its children again in each run. A schema may by then refuse them, as one that demands a future
 * date, or generate other defaults. So the first run stores what the schema has returned.
 */
import { createContractRegistry } from './contract-registry.ts'
import type { MessageContract } from './message-contract.ts'

/** A payload as its sender has stored it. */
export interface EncodedPayload {
  /** The version of its contract. */
  readonly version: number
  /** Its serialized form. */
  readonly body: Uint8Array | string
}

type Path = readonly string[]

/** What a schema has made of a payload. It is JSON, and empty if the schema has changed nothing. */
export interface Accepted {
  /** The members that the sender has omitted, each with its path. */
  readonly generated?: readonly (readonly [Path, Tagged])[]
  /** The whole result. `null`: it has an instance of a class, which cannot be stored. */
  readonly value?: readonly [Tagged] | null
}

/** Records the result of a contract's schema for a payload. Members that the payload still omits keep their `former` defaults. */
export async function recordAccepted(
  contract: MessageContract<unknown>,
  encoded: EncodedPayload,
  result: unknown,
  former: Accepted = {},
): Promise<Accepted> {
  const input = await decodeWithoutSchema(contract, encoded)
  if (former.generated === undefined) return acceptedOf(input, result)
  const omitted = new Set(omittedIn(input, result, []).map(([path]) => JSON.stringify(path)))
  const generated = former.generated.filter(([path]) => omitted.has(JSON.stringify(path)))
  return acceptedOf(input, withGenerated(result, { generated }))
}

/** Records the result of a schema for its input. */
export function acceptedOf(input: unknown, result: unknown): Accepted {
  const value = tryTag(result)
  if (value !== undefined && JSON.stringify(value) === JSON.stringify(tryTag(input))) return {}
  const generated = omittedIn(input, result, []).flatMap(([path, member]) => {
    const [tagged] = tryTag(member) ?? []
    return tagged === undefined ? [] : [[path, tagged] as const]
  })
  return { generated, value: value ?? null }
}

/** A new result of the schema, with the members that it had generated at first. A changed schema thus still adds its own. */
export function withGenerated(result: unknown, { generated = [] }: Accepted): unknown {
  return generated.reduce((value, [path, member]) => withMember(value, path, untag(member)), result)
}

/** The first result, for a payload that the schema refuses now. Undefined if it could not be stored. */
export function restoreAccepted(
  contract: MessageContract<unknown>,
  encoded: EncodedPayload,
  accepted: Accepted,
): Promise<{ readonly message: unknown } | undefined> {
  return firstResult(accepted, () => decodeWithoutSchema(contract, encoded))
}

/** The same for any value. `readInput` decodes it without the schema. */
export async function firstResult(
  { value }: Accepted,
  readInput: () => Promise<unknown>,
): Promise<{ readonly message: unknown } | undefined> {
  if (value === null) return undefined
  return { message: value === undefined ? await readInput() : untag(value[0]) }
}

async function decodeWithoutSchema(
  contract: MessageContract<unknown>,
  { version, body }: EncodedPayload,
): Promise<unknown> {
  const unchecked = { ...contract }
  delete unchecked.schema
  return (await createContractRegistry([unchecked]).decodeNow(contract.name, version, body)).message
}

type Container = Readonly<Record<string, unknown>>

function isContainer(value: unknown): value is Container {
  if (typeof value !== 'object' || value === null) return false
  const prototype = Reflect.getPrototypeOf(value)
  return Array.isArray(value) || prototype === null || Reflect.getPrototypeOf(prototype) === null
}

function omittedIn(input: unknown, result: unknown, path: Path): (readonly [Path, unknown])[] {
  if (input === result || !isContainer(input) || !isContainer(result)) return []
  return Object.entries(result).flatMap(([key, member]) =>
    Object.hasOwn(input, key)
      ? omittedIn(input[key], member, [...path, key])
      : [[[...path, key], member] as const],
  )
}

/** Copies the containers on the path, since a schema may have frozen them. A member that is gone stays so, and one with another type keeps its new value. */
function withMember(value: unknown, [key, ...rest]: Path, member: unknown): unknown {
  if (key === undefined) return typeof (value ?? member) === typeof (member ?? value) ? member : value
  if (!isContainer(value) || !Object.hasOwn(value, key)) return value
  const changed = withMember(value[key], rest, member)
  return Array.isArray(value) ? value.with(Number(key), changed) : { ...value, [key]: changed }
}

/** A value in JSON. All but text, finite numbers, booleans and null is a list that begins with its type. */
type Tagged = string | number | boolean | null | readonly Tagged[]

function tryTag(value: unknown): readonly [Tagged] | undefined {
  try {
    return [tag(value)]
  } catch {
    // It has another type, contains itself, or is nested too deeply.
    return undefined
  }
}

function tag(value: unknown): Tagged {
  if (value === null || typeof value === 'string' || typeof value === 'boolean') return value
  if (typeof value === 'number') return Number.isFinite(value) ? value : ['number', String(value)]
  if (typeof value === 'bigint') return ['bigint', String(value)]
  if (value === undefined) return ['undefined']
  if (value instanceof Date) return ['date', tag(value.getTime())]
  if (value instanceof Uint8Array) return ['bytes', Buffer.from(value).toString('base64')]
  if (value instanceof Set) return ['set', tag([...value])]
  if (value instanceof Map) return ['map', tag([...value])]
  if (Array.isArray(value)) return ['list', ...Array.from(value, tag)]
  if (isContainer(value)) return ['object', tag(Object.entries(value))]
  throw new TypeError('expected plain data')
}

const readers: Readonly<Record<string, (content: never) => unknown>> = {
  number: Number,
  bigint: BigInt,
  undefined: () => undefined,
  date: (ms: number) => new Date(ms),
  bytes: (text: string) => Buffer.from(text, 'base64'),
  set: (items: unknown[]) => new Set(items),
  map: (entries: [unknown, unknown][]) => new Map(entries),
  object: (entries: [string, unknown][]) => Object.fromEntries(entries),
}

function untag(tagged: Tagged): unknown {
  if (typeof tagged !== 'object' || tagged === null) return tagged
  const [type, ...content] = tagged
  const items = content.map(untag)
  return type === 'list' ? items : readers[type as string]?.(items[0] as never)
}
