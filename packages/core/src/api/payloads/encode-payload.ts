/* Turns a message into the body to store, so that its readers get what its sender meant, and nothing more. */
import type { StandardSchemaV1 } from '@standard-schema/spec'
import { serialize, validateNow } from '../contracts/contract-registry.ts'
import { isExactJson, jsonLosses, unreadable } from '../contracts/json-losses.ts'
import { jsonSerializer } from '../contracts/json.ts'
import type { MessageContract } from '../contracts/message-contract.ts'
import { isObject } from '../contracts/plain-data.ts'
import { PayloadError } from '../errors/errors.ts'
import { ignoreRejection } from '../../util/time/ignore-rejection.ts'
import { declaredPayloadOf, isRandom } from './declared-payload.ts'
import { andThen, runWork, wait, type Work } from './maybe-async.ts'
import { differenceOf, locator, pathOf } from './members.ts'
import { lossesDespiteSchema } from './schema-losses.ts'

type Contract = MessageContract<unknown>

/** The serialized forms of a message. Forms that do not differ are the same object. */
export interface PayloadForms {
  /** As its sender has passed it. Ids are derived from this form. */
  readonly input: Uint8Array
  /** Without the fields that its schema does not declare. Repeats are compared by this form. */
  readonly declared: Uint8Array
  /** With the defaults of its schema, too. This form is stored. */
  readonly body: Uint8Array
}

/**
 * Validates and serializes a message. It is synchronous unless the schema or serializer is asynchronous.
 *
 * @throws PayloadError if the schema refuses the message, or it cannot be serialized. With `isStrict`, also if a reader
 * would refuse it, or get other values.
 */
export function encodePayload(
  contract: Contract,
  message: unknown,
  isStrict: boolean,
): PayloadForms | Promise<PayloadForms> {
  const { schema } = contract
  if (schema !== undefined) return runWork(encodeWithSchema(contract, schema, message, isStrict))
  const body = serialize(contract, message)
  if (isStrict && isJson(contract)) refuseLosses(contract, jsonLosses(message))
  return { input: body, declared: body, body }
}

/**
 * Validates a message and returns the body that a writer would store.
 *
 * @throws PayloadError when the schema refuses it, it cannot be serialized, or JSON would change it.
 */
export async function encodeMessage<T>(contract: MessageContract<T>, message: T): Promise<Uint8Array> {
  return (await encodePayload(contract, message, true)).body
}

/**
 * Like {@link encodePayload}, for a body that is sent many times. Its defaults are not stored, or each tick would have the same time.
 *
 * @throws PayloadError with `isStrict`, if a default is random: the attempts of one tick would see different values.
 */
export function encodeRecurringPayload(
  contract: Contract,
  message: unknown,
  isStrict: boolean,
): PayloadForms | Promise<PayloadForms> {
  const withoutDefaults = async (forms: PayloadForms): Promise<PayloadForms> => {
    const path =
      isStrict && isJson(contract)
        ? await omittedRandomDefault(contract, JSON.parse(Buffer.from(forms.declared).toString()))
        : undefined
    if (path === undefined) return { ...forms, body: forms.declared }
    throw new PayloadError(
      `expected ${path} in the payload of a recurring timer of ${label(contract)}, found that the schema generates it at random; set it, or identify each tick by context.messageId`,
    )
  }
  return andThen(encodePayload(contract, message, isStrict), (forms) =>
    forms.body === forms.declared ? forms : withoutDefaults(forms),
  )
}

/** The path of a field that a JSON payload omits, and for which its schema has a random default. */
export async function omittedRandomDefault(
  contract: Contract,
  payload: unknown,
): Promise<string | undefined> {
  const complete = async (): Promise<unknown> =>
    JSON.parse(Buffer.from((await encodePayload(contract, payload, false)).body).toString())
  const { added } = differenceOf([{ key: '', given: payload, made: await complete() }])
  const again = locator(await complete())
  const random = added.find((member) => isRandom(member.made, again(member)))
  return random && pathOf(random)
}

function* encodeWithSchema(
  contract: Contract,
  schema: StandardSchemaV1,
  message: unknown,
  isStrict: boolean,
): Work<PayloadForms> {
  const validating = validateNow(contract, message)
  ignoreRejection(validating)
  // Serialized before any wait, since the caller may change the message after the call.
  const input = serialize(contract, message)
  const isExact = isJson(contract) && isExactJson(message)
  let valid = { payload: message, result: yield* wait(validating) }
  if (!isExact || validating instanceof Promise) {
    const read = yield* readBack(contract, input, isStrict)
    if (read !== undefined && isStrict && isJson(contract) && !isExact)
      refuseLosses(contract, yield* lossesDespiteSchema(contract, message, read))
    // Only JSON is known to serialize what it has parsed.
    if (read !== undefined && isJson(contract)) valid = { payload: read.parsed, result: read.received }
  }
  const { declared, stored, unstable } = yield* declaredPayloadOf(schema, {
    ...valid,
    bytes: input.byteLength,
    carry: isJson(contract) ? throughJson : (value) => value,
  })
  if (isStrict && unstable !== undefined)
    throw new PayloadError(
      `expected the schema of ${label(contract)} to give all readers the same message, found that it generates ${unstable} anew for each; set the value in the sender, or use a default that the schema accepts unchanged as JSON`,
    )
  const declaredBytes = declared === valid.payload ? input : serialize(contract, declared)
  if (stored === declared) return { input, declared: declaredBytes, body: declaredBytes }
  const body = serialize(contract, stored)
  if (!isJson(contract)) yield* readBack(contract, body, isStrict)
  return { input, declared: declaredBytes, body }
}

/** Reads a body as its receiver will. Returns undefined if that fails, unless the send has to be refused. */
function* readBack(
  contract: Contract,
  body: Uint8Array,
  isStrict: boolean,
): Work<{ readonly parsed: unknown; readonly received: unknown } | undefined> {
  if (!isStrict && !isJson(contract)) return undefined
  try {
    const parsed = yield* wait((contract.serializer ?? jsonSerializer).deserialize(body))
    return { parsed, received: yield* wait(validateNow(contract, parsed)) }
  } catch (cause) {
    if (cause instanceof PayloadError && cause.deliveryFault?.part === 'schema') {
      if (!isStrict) return undefined
      throw new PayloadError(
        `${cause.message} after serialization; let the schema accept the serialized form, as z.coerce.date() does for a date`,
        { cause },
      )
    }
    if (isJson(contract)) throw cause
    // This says nothing about the receiver. For example, only the receiver may have the key that the serializer needs.
    return undefined
  }
}

function throughJson(value: unknown): unknown {
  if (typeof value === 'string' || typeof value === 'boolean') return value
  try {
    return isObject(value) && isExactJson(value) ? value : JSON.parse(JSON.stringify(value))
  } catch {
    return undefined
  }
}

function refuseLosses(contract: Contract, losses: readonly string[]): void {
  if (losses.length === 0) return
  throw new PayloadError(
    `expected a message of ${label(contract)} that JSON carries unchanged, found ${losses.join(', ')}; convert it, or give the contract a serializer`,
    // Like the serializer's own refusal of a depth, so that callers treat both as a limit.
    losses.includes(unreadable) ? { cause: new RangeError(unreadable) } : undefined,
  )
}

function isJson({ serializer = jsonSerializer }: Contract): boolean {
  return serializer === jsonSerializer
}

function label({ name, version }: Contract): string {
  return `${name} version ${String(version)}`
}
