/*
 * A workflow decodes its payload, its signals and the results of its children again in each run. A schema may by then refuse them, as one that demands a future
 * date, or generate other defaults. So the first run stores what the schema has returned.
 *
 * Release 2.0 reads these records too, and knows only the tagged format at the end of this file. So that format is written wherever it
 * suffices, and type notes only for the rest.
 */
import { createContractRegistry } from './contract-registry.ts'
import { RoundedIntegerError } from './exact-numbers.ts'
import { jsonSerializer } from './json.ts'
import {
  findGenerated,
  isContainer,
  withMembers,
  type FullMember,
  type Member,
  type Members,
} from './generated-members.ts'
import type { MessageContract } from './message-contract.ts'
import { builtInTypeOf } from '../values/built-in-types.ts'
import { encodeValue } from '../values/encode-value.ts'
import { withNotes } from '../values/notes.ts'
import { reviveBody } from '../values/revive-value.ts'
import { storedOf } from '../values/stand-in.ts'

/** A payload as its sender has stored it. */
export interface EncodedPayload {
  /** The version of its contract. */
  readonly version: number
  /** Its serialized form. */
  readonly body: Uint8Array | string
}

/** What a schema has made of a payload. It is JSON, and empty if the schema has changed nothing. */
export interface Accepted {
  /** The members that the sender has omitted, each with its path. */
  readonly generated?: readonly FullMember<Tagged>[]
  /** Further such members, whose paths are too long to be written in full. */
  readonly distant?: readonly Member<Tagged>[] | undefined
  /** The whole result. `null`: it has no tagged form, because it has an instance of a class or is nested too deeply. */
  readonly value?: readonly [Tagged] | null
  /** The whole result as JSON with notes, if it has no tagged form but can be stored. */
  readonly noted?: string | undefined
  /** The same for the members that the sender has omitted. */
  readonly notedMembers?: Members<string>
}

/** Records the result of a contract's schema for a payload. Members that the payload still omits keep their `former` defaults. */
export async function recordAccepted(
  contract: MessageContract<unknown>,
  encoded: EncodedPayload,
  result: unknown,
  former: Accepted = {},
): Promise<Accepted> {
  const input = await decodeWithoutSchema(contract, encoded)
  return acceptedOf(input, withStored(result, former, { value: input }))
}

/** Records the result of a schema for its input. */
export function acceptedOf(input: unknown, result: unknown): Accepted {
  const [noted] = tryNotes(result) ?? []
  if (noted !== undefined && noted === tryNotes(input)?.[0]) return {}
  const value = tryTag(result)
  const members = findGenerated(input, result, tryTag)
  if (value !== undefined) return { ...members, value }
  const notedMembers = findGenerated(input, result, (member) =>
    tryTag(member) ? undefined : tryNotes(member),
  )
  return { ...members, value: null, noted, notedMembers }
}

/** A new result of the schema, with the members that it had generated at first. A changed schema thus still adds its own. */
export function withGenerated(result: unknown, accepted: Accepted): unknown {
  return withStored(result, accepted)
}

function withStored(result: unknown, accepted: Accepted, input?: { readonly value: unknown }): unknown {
  const apply = <T>(value: unknown, stored: Partial<Members<T>>, decode: (member: T) => unknown): unknown => {
    const members = [...(stored.generated ?? []), ...(stored.distant ?? [])]
    return members.length === 0 ? value : withMembers(value, members, decode, input)
  }
  return apply(apply(result, accepted, untag), accepted.notedMembers ?? {}, readNotes)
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
  { value, noted }: Accepted,
  readInput: () => Promise<unknown>,
): Promise<{ readonly message: unknown } | undefined> {
  if (value === null) return noted === undefined ? undefined : { message: readNotes(noted) }
  return { message: value === undefined ? await readInput() : untag(value[0]) }
}

async function decodeWithoutSchema(
  contract: MessageContract<unknown>,
  { version, body }: EncodedPayload,
): Promise<unknown> {
  const unchecked = { ...contract }
  delete unchecked.schema
  const { serializer = jsonSerializer } = contract
  // The schema has accepted the payload, so it strips any integer that JavaScript rounds.
  unchecked.serializer = {
    contentType: serializer.contentType,
    serialize: (message) => serializer.serialize(message),
    async deserialize(bytes) {
      try {
        return await serializer.deserialize(bytes)
      } catch (error) {
        if (error instanceof RoundedIntegerError) return error.read(Number)
        throw error
      }
    },
  }
  return (await createContractRegistry([unchecked]).decodeNow(contract.name, version, body)).message
}

function tryNotes(value: unknown): readonly [string] | undefined {
  try {
    const encoded = encodeValue(value)
    return encoded.losses.length === 0 ? [withNotes(encoded)] : undefined
  } catch {
    // It is nested too deeply.
    return undefined
  }
}

function readNotes(text: string): unknown {
  return reviveBody(JSON.parse(text))
}

/** A value in JSON. All but text, finite numbers, booleans and null is a list that begins with its type. */
type Tagged = string | number | boolean | null | readonly Tagged[]

/** The deepest stored form, in which an object takes three levels. The stack of any process suffices to write and read it. */
const maxDepth = 1000

function tryTag(value: unknown): readonly [Tagged] | undefined {
  try {
    return [tag(value, 0)]
  } catch {
    // It has another type, contains itself, or is nested too deeply.
    return undefined
  }
}

function tag(value: unknown, depth: number): Tagged {
  if (value === null || typeof value === 'string' || typeof value === 'boolean') return value
  if (typeof value === 'number') return Number.isFinite(value) ? value : ['number', String(value)]
  if (typeof value === 'bigint') return ['bigint', String(value)]
  if (value === undefined) return ['undefined']
  if (depth >= maxDepth) throw new RangeError('expected data that is nested less deeply')
  if (typeof value !== 'object' || storedOf(value) !== undefined) throw new TypeError('expected plain data')
  if (Array.isArray(value)) {
    const list: Tagged[] = ['list']
    for (const item of value) list.push(tag(item, depth + 1))
    return list
  }
  const type = builtInTypeOf(value)
  if (type === 'Date') return ['date', tag(Number(value), depth + 1)]
  if (type === 'Buffer') return ['bytes', (value as Buffer).toString('base64')]
  if (type === 'Set' || type === 'Map')
    return [type.toLowerCase(), tag([...(value as Iterable<unknown>)], depth + 1)]
  if (isContainer(value)) return ['object', tag(Object.entries(value), depth + 1)]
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
