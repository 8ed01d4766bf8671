import { parseKeepingDigits } from '../contracts/exact-numbers.ts'
import type { MessageContract } from '../contracts/message-contract.ts'
import { InboxIngressError } from '../errors/errors.ts'
import type { Mutable } from '../../util/options/mutable.ts'
import type { InboundMessage } from '../../ports/transport/transport-message.ts'
import { findHeader } from '../../transport-kit/wire/header-readers.ts'
import { isReservedHeader, wireHeaders } from '../../transport-kit/wire/header-names.ts'

/** Name and version of a contract. A `MessageContract` satisfies this type. */
export interface ContractName {
  /** Stable name. */
  readonly name: string
  /** Positive integer. */
  readonly version: number
}

/** Describes a message from a publisher that does not use LiteBus. */
export interface ForeignMessage {
  /** Its contract; an unregistered one is treated like any unknown contract. */
  readonly contract: ContractName
  /** Id that stays the same when the message is sent again. @defaultValue the broker's message id */
  readonly messageId?: string | undefined
  /**
   * Whether the body may differ when the message is sent again, for example by a timestamp. If false, an inbox reports
   * a different body under a known id as a conflict.
   * @defaultValue false
   */
  readonly bodyMayDiffer?: boolean | undefined
  /** Messages of one key are handled in order. @defaultValue key, group or session of the broker */
  readonly orderingKey?: string | undefined
  /** Id that all messages of one business conversation share. */
  readonly correlationId?: string | undefined
  /** W3C trace context. */
  readonly traceparent?: string | undefined
  /** The message needs no handling, such as a test event: it is acked and counted. @defaultValue false */
  readonly ignore?: boolean | undefined
  /** The payload, if the body is an envelope around it. @defaultValue the body */
  readonly body?: Uint8Array | string | undefined
  /**
   * The payload as JSON. It is used instead of `body` if `body` is not JSON, but the contract's serializer reads JSON.
   * @defaultValue `body`
   */
  readonly jsonBody?: string | undefined
  /** Attributes of the envelope, added to the handler's headers. Reserved and existing names are skipped. */
  readonly headers?: Readonly<Record<string, string>> | undefined
}

/**
 * Identifies the contract of a message without LiteBus headers. Return `undefined` to leave the message unchanged. The
 * function must depend only on the message, since it may be called several times. If it throws, that counts as a fault
 * of the function, not of the message.
 */
export type ContractOf = (message: InboundMessage) => ForeignMessage | undefined

const encoder = new TextEncoder()

/**
 * Adds LiteBus headers to a foreign message. A message that already has them is returned unchanged.
 *
 * @throws what `contractOf` throws, or a TypeError if it returns an invalid result.
 */
export function recognize(message: InboundMessage, contractOf: ContractOf | undefined): InboundMessage {
  return readForeign(message, contractOf, []).message
}

/** A delivered message after `contractOf` has read it. */
export interface Recognized {
  /** The message, with LiteBus headers if it was recognized. */
  readonly message: InboundMessage
  /** The result of `contractOf`. */
  readonly foreign?: ForeignMessage
  /** Whether it is a tombstone, or marked with `ignore`. */
  readonly isIgnored: boolean
}

/** Like `recognize`. The registered contracts decide between `body` and `jsonBody`. */
export function readForeign(
  message: InboundMessage,
  contractOf: ContractOf | undefined,
  contracts: readonly Pick<MessageContract<unknown>, 'name' | 'serializer'>[],
): Recognized {
  if (findHeader(message.headers, wireHeaders.contractName) !== undefined)
    return { message, isIgnored: false }
  if (isTombstone(message) && !takesTombstone(message, contractOf, contracts))
    return { message, isIgnored: true }
  const foreign = (contractOf?.(message) as ReturnType<NonNullable<typeof contractOf>> | null) ?? undefined
  // A tombstone that was relayed to another broker has no header.
  if (foreign === undefined)
    return { message, isIgnored: message.body.byteLength === 0 && message.orderingKey !== undefined }
  const { contract, correlationId, traceparent, jsonBody } = checked(foreign)
  const takesJson =
    jsonBody !== undefined &&
    !contracts.some(({ name, serializer }) => name === contract.name && !isJsonType(serializer?.contentType))
  const body = takesJson ? jsonBody : foreign.body
  const messageId = idOf(foreign, 'messageId')
  const orderingKey = idOf(foreign, 'orderingKey')
  const recognized: Mutable<InboundMessage> = {
    ...message,
    headers: {
      ...Object.fromEntries(
        Object.entries(foreign.headers ?? {}).filter(([name]) => !isReservedHeader(name)),
      ),
      ...message.headers,
      [wireHeaders.contractName]: contract.name,
      [wireHeaders.contractVersion]: String(contract.version),
      ...(correlationId === undefined ? {} : { [wireHeaders.correlationId]: correlationId }),
      ...(traceparent === undefined ? {} : { [wireHeaders.traceparent]: traceparent }),
    },
  }
  if (messageId !== undefined) recognized.messageId = messageId
  if (orderingKey !== undefined) recognized.orderingKey = orderingKey
  if (body !== undefined) recognized.body = typeof body === 'string' ? encoder.encode(body) : body
  return { message: recognized, foreign, isIgnored: foreign.ignore === true }
}

/** A tombstone marks its key as deleted, for log compaction. The Kafka transport sets the header. */
function isTombstone({ body, headers }: InboundMessage): boolean {
  return body.byteLength === 0 && headers['kafka-tombstone'] !== undefined
}

/** An application handles tombstones if its reader supplies a payload, or if its serializer reads an empty body. */
function takesTombstone(
  message: InboundMessage,
  contractOf: ContractOf | undefined,
  contracts: readonly Pick<MessageContract<unknown>, 'name' | 'serializer'>[],
): boolean {
  try {
    const foreign = contractOf?.(message)
    if (((foreign?.jsonBody ?? foreign?.body)?.length ?? 0) > 0) return true
    const serializer = contracts.find(({ name }) => name === foreign?.contract.name)?.serializer
    Promise.resolve(serializer?.deserialize(message.body)).catch(() => undefined)
    return serializer !== undefined
  } catch {
    return false
  }
}

/** Whether a media type is JSON, which is also the default. */
export function isJsonType(mediaType: string | undefined): boolean {
  return mediaType === undefined || /^[^;]*[/+]json\s*(?:;|$)/iu.test(mediaType)
}

/** Unchecked, an invalid result would look like a fault of the message, which would then be discarded. */
function checked(foreign: ForeignMessage): ForeignMessage {
  const { contract, body } = foreign as {
    contract?: { name?: unknown; version?: unknown } | null
    body?: unknown
  }
  if (typeof contract?.name !== 'string' || contract.version === undefined)
    throw wrongAnswer('contract', 'a name and a version', contract)
  if (body !== undefined && typeof body !== 'string' && !ArrayBuffer.isView(body))
    throw wrongAnswer('body', 'text or bytes', body)
  return foreign
}

/** Reads an id or key. Readers often take these from parsed JSON, where they may be numbers or null. */
function idOf(foreign: ForeignMessage, part: 'messageId' | 'orderingKey'): string | undefined {
  const id: unknown = foreign[part]
  if (id === undefined || id === null || id === '') return undefined
  if (typeof id === 'string') return id
  // Two rounded ids can be equal, and the second message would then be dropped as a repeat.
  if (typeof id === 'number' && Math.abs(id) > Number.MAX_SAFE_INTEGER)
    throw new TypeError(
      `expected ${part} of contractOf to be exact, found a number beyond 2^53; return its digits as text`,
    )
  if (typeof id === 'number' || typeof id === 'bigint') return String(id)
  throw wrongAnswer(part, 'text', id)
}

function wrongAnswer(part: string, expected: string, found: unknown): TypeError {
  return new TypeError(`expected ${part} of contractOf to be ${expected}, found ${typeof found}`)
}

/** Maps a sender's message types to contracts. An unlisted type is used as the contract name. */
export interface ForeignContracts {
  /** Contracts by type. @defaultValue the type itself, in version 1 */
  readonly contracts?: Readonly<Record<string, ContractName>>
}

/** The contract for a sender's type. Spaces become hyphens, since contract names cannot contain them. */
export function contractOfType(type: string, { contracts = {} }: ForeignContracts): ContractName {
  const known = Object.hasOwn(contracts, type) ? contracts[type] : undefined
  return known ?? { name: type.trim().replaceAll(/\s+/gu, '-'), version: 1 }
}

/** The body as an object, with its text; undefined if it is not a JSON object. Large integers keep their digits in headers. */
export function jsonBodyOf({
  body,
}: Pick<InboundMessage, 'body'>): { readonly text: string; readonly json: JsonObject } | undefined {
  if (firstCharacterOf(body) !== '{') return undefined
  try {
    const text = new TextDecoder('utf-8', { fatal: true }).decode(body)
    return { text, json: parseKeepingDigits(text) as JsonObject }
  } catch {
    return undefined
  }
}

/** The first byte after a byte order mark and white space; saves parsing a body of another kind. */
export function firstCharacterOf(body: Uint8Array): string {
  const text = body[0] === 0xef && body[1] === 0xbb && body[2] === 0xbf ? body.subarray(3) : body
  return String.fromCharCode(
    text.find((byte) => byte !== 32 && byte !== 9 && byte !== 10 && byte !== 13) ?? 0,
  )
}

/** The members of an envelope as headers: text as it is, other values as JSON. */
export function headersOf(
  json: unknown,
  prefix: string,
  except: readonly string[] = [],
): Record<string, string> {
  if (typeof json !== 'object' || json === null) return {}
  return Object.fromEntries(
    Object.entries(json)
      .filter(([name, value]) => value !== null && !except.includes(name))
      .map(([name, value]) => [prefix + name, memberText(value)]),
  )
}

/**
 * A member of an envelope as text: a string as it is, any other value as JSON.
 *
 * @throws InboxIngressError if the value is nested too deeply. `JSON.parse` reads any depth, but `JSON.stringify`
 * recurses into some objects, such as those with numeric keys.
 */
export function memberText(value: unknown): string {
  try {
    return typeof value === 'string' ? value : JSON.stringify(value)
  } catch (cause) {
    const expected = 'envelope attributes that can be written as JSON'
    throw new InboxIngressError(
      `expected ${expected}, found one that is nested too deeply; publish the message again without it`,
      { cause, deliveryFault: { part: 'envelope', expected } },
    )
  }
}

/** A parsed JSON object from an external publisher. */
export type JsonObject = Readonly<Record<string, unknown>>

/** Returns a member if it is a non-empty string. */
export function textMember(json: unknown, name: string): string | undefined {
  if (typeof json !== 'object' || json === null || !Object.hasOwn(json, name)) return undefined
  const value = (json as JsonObject)[name]
  return typeof value === 'string' && value !== '' ? value : undefined
}
