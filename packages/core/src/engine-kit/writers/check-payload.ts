/*
 * Finds messages that their receiver would read differently than they were sent. One check runs before serialization,
 * and one after it.
 */
import { validateNow } from '../../api/contracts/contract-registry.ts'
import { haveSameDates, jsonLosses, jsonLossesButDates, jsonSerializer } from '../../api/contracts/json.ts'
import type { MessageContract } from '../../api/contracts/message-contract.ts'
import { pathPart } from '../../api/contracts/path-part.ts'
import { PayloadError } from '../../api/errors/errors.ts'
import type { WarnOnce } from './check-write-options.ts'
import type { Logger } from '../../ports/logger.ts'
import { ignoreRejection } from '../../util/time/ignore-rejection.ts'

/**
 * Checks whether JSON serialization would change a message.
 *
 * @throws PayloadError in strict mode, if it would be changed.
 */
export type PayloadInspector = (contract: MessageContract<unknown>, message: unknown) => void

/**
 * JSON turns a `Date` into a string, so the inspector checks whether the contract's schema converts that string back.
 * Each such check costs a second serialization. In non-strict mode, it is therefore limited to this many messages per
 * contract.
 */
const dateSamples = 100

/**
 * Creates the inspector of one writer. In strict mode, it refuses a message that JSON would change. Otherwise it logs
 * the first such message of each contract.
 */
export function createPayloadInspector({
  strict,
  logger,
}: {
  readonly strict: boolean
  readonly logger: Logger
}): PayloadInspector {
  const warned = new Set<string>()
  const sampled = new Map<string, number>()
  return (contract, message) => {
    const { name, version, serializer } = contract
    // A custom serializer may support any value.
    if (serializer !== undefined) return
    if (strict) {
      const loss = lossOf(contract, message, { checksDates: true })
      if (loss === undefined) return
      throw new PayloadError(
        `expected a message of ${name} version ${String(version)} that JSON carries unchanged, found ${loss}; convert it, or give the contract a serializer`,
      )
    }
    if (warned.has(name)) return
    const count = sampled.get(name) ?? 0
    if (count < dateSamples) sampled.set(name, count + 1)
    const loss = lossOf(contract, message, { checksDates: count < dateSamples })
    if (loss === undefined) return
    warned.add(name)
    logger.warn('JSON serialization changes a message: its receiver gets different values', {
      contractName: name,
      contractVersion: version,
      loss,
    })
  }
}

/** Describes what the receiver would lose; undefined if the message arrives unchanged. */
function lossOf(
  { schema }: MessageContract<unknown>,
  message: unknown,
  { checksDates }: { readonly checksDates: boolean },
): string | undefined {
  const losses = jsonLosses(message)
  if (losses.length === 0) return undefined
  if (schema === undefined) return losses.join(', ')
  const others = jsonLossesButDates(message)
  if (others.length > 0) return others.join(', ')
  return !checksDates || restoresDates(schema, message) ? undefined : losses.join(', ')
}

/** Whether the schema converts the date strings back to dates, as `z.coerce.date()` does. */
function restoresDates(schema: NonNullable<MessageContract<unknown>['schema']>, message: unknown): boolean {
  try {
    const sent = JSON.stringify(message)
    const answer = schema['~standard'].validate(JSON.parse(sent))
    // If the schema is asynchronous, `answer` is a promise. It is not awaited, and the dates count as not restored.
    // Awaiting it would make the write wait for the schema a second time, after the regular validation.
    ignoreRejection(answer)
    if (!('value' in answer)) return false
    return JSON.stringify(answer.value) === sent && haveSameDates(answer.value, message)
  } catch {
    return false
  }
}

/**
 * Deserializes and validates a serialized message in the same way as its receiver will. Returns a promise only if
 * the write has to wait for the result.
 *
 * @throws PayloadError in strict mode, if the contract's own schema rejects the deserialized message.
 */
export type RoundTripCheck = (
  contract: MessageContract<unknown>,
  message: unknown,
  body: Uint8Array,
) => Promise<unknown> | undefined

/*
 * The round-trip check repeats the validation, so it runs only for a sample of each contract: the first
 * message, every hundredth message, and the first hundred messages with a value that JSON serialization
 * changes, such as a `Date`.
 */
const sampleEvery = 100
const changedSamples = 100

/** Creates the check of one writer. */
export function createRoundTripCheck(strict: boolean, warn: WarnOnce): RoundTripCheck {
  const counts = new Map<MessageContract<unknown>, { written: number; changed: number }>()

  const isSampled = (contract: MessageContract<unknown>, message: unknown): boolean => {
    const count = counts.get(contract) ?? { written: 0, changed: 0 }
    counts.set(contract, count)
    if (count.written++ % sampleEvery === 0) return true
    if (
      contract.serializer !== undefined ||
      count.changed >= changedSamples ||
      jsonLosses(message).length === 0
    )
      return false
    count.changed += 1
    return true
  }
  const review = async (contract: MessageContract<unknown>, body: Uint8Array): Promise<void> => {
    try {
      const output = await validateNow(contract, await deserialize(contract, body))
      if (contract.serializer === undefined) await reviewOutput(contract, body, output, warn)
    } catch (error) {
      if (strict || !isRejection(error)) return
      warn(
        contract,
        'the schema rejects the serialized message, so its receiver cannot handle it: describe the serialized form, such as text for a date',
        { reason: error.message },
      )
    }
  }
  return (contract, message, body) => {
    if (contract.schema === undefined) return undefined
    if (isSampled(contract, message)) void review(contract, body)
    return strict ? assertAccepted(contract, body) : undefined
  }
}

function deserialize({ serializer = jsonSerializer }: MessageContract<unknown>, body: Uint8Array): unknown {
  return serializer.deserialize(body)
}

/**
 * True if `error` means that the schema has rejected the message. A sender decodes its own message to check that the
 * receiver will accept it. Other errors say nothing about the receiver: for example, the sender may lack a decryption
 * key that the receiver has.
 */
function isRejection(error: unknown): error is PayloadError {
  return error instanceof PayloadError && error.deliveryFault?.part === 'schema'
}

function assertAccepted(contract: MessageContract<unknown>, body: Uint8Array): Promise<unknown> | undefined {
  const fail = (cause: unknown): void => {
    if (!isRejection(cause)) return
    throw new PayloadError(
      `${cause.message} after serialization; let the schema describe the serialized form, such as text for a date`,
      { cause },
    )
  }
  try {
    const parsed = deserialize(contract, body)
    const output =
      parsed instanceof Promise
        ? parsed.then((value) => validateNow(contract, value))
        : validateNow(contract, parsed)
    if (output instanceof Promise) return output.catch(fail)
  } catch (error) {
    fail(error)
  }
  return undefined
}

/**
 * Warns if the schema strips fields from the message, or generates values such as a random default. Both matter
 * because LiteBus stores the message as it was passed to the schema, and not the schema's output. So the stripped
 * fields are still sent, and the generated values differ in each attempt of the handler.
 */
async function reviewOutput(
  contract: MessageContract<unknown>,
  body: Uint8Array,
  output: unknown,
  warn: WarnOnce,
): Promise<void> {
  const text = JSON.stringify(output)
  const isStable = JSON.stringify(await validateNow(contract, deserialize(contract, body))) === text
  if (!isStable)
    warn(
      contract,
      'the schema returns different values for one message, so each attempt gets other ones: set ids and times in the sender, not as defaults',
    )

  const input = deserialize(contract, body)
  const fields = new Set<string>()
  removeMissing(input, output, '', fields)
  if (fields.size === 0) return
  // `fields` lists the input fields that the schema's output lacks, and they are now removed from `input`. Validate
  // again. If that fails, or the output differs from the first output, the schema does use the fields, for example by
  // renaming them. In that case, do not warn.
  const without = await Promise.resolve()
    .then(() => validateNow(contract, input))
    .catch(() => undefined)
  if (without === undefined || (isStable && JSON.stringify(without) !== text)) return
  warn(contract, 'fields that the schema strips are still stored and published: remove them before sending', {
    fields: [...fields].slice(0, 10).join(', '),
  })
}

/**
 * A path in a warning is cut at this length. Otherwise the paths of a deeply nested message would take quadratic time
 * and memory.
 */
const maxPathLength = 100

/** Deletes the fields of `input` that `output` lacks, and adds their paths to `removed`. */
function removeMissing(input: unknown, output: unknown, path: string, removed: Set<string>): void {
  if (!isObject(input) || !isObject(output)) return
  const isList = Array.isArray(input)
  for (const [name, value] of Object.entries(input)) {
    const field = path + (isList ? '*' : pathPart(name))
    if (name in output) removeMissing(value, output[name], pathBelow(path, field), removed)
    else if (!isList && Reflect.deleteProperty(input, name)) removed.add(field)
  }
}

function pathBelow(path: string, field: string): string {
  if (path.endsWith('…')) return path
  return field.length < maxPathLength ? `${field}.` : `${field}…`
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null
}
