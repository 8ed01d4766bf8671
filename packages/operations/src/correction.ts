import { Buffer, isUtf8 } from 'node:buffer'
import {
  ArgumentError,
  InvalidOperationError,
  isLiteBusError,
  jsonSerializer,
  PayloadError,
  type MessageContract,
} from '@litebus/core'
import { createContractRegistry, sqlRequests, type Axis } from '@litebus/core/adapter'
import type { ServiceContext } from './options.ts'

/** A correction may be this large, or twice the size of the stored body. */
const mostBytes = 1_048_576

const endOfInput = 'SyntaxError: Unexpected end of JSON input'

/**
 * Validates a new body for a message. The note says if only its syntax could be checked.
 *
 * @throws PayloadError if its contract refuses it.
 */
export async function checkCorrection(
  { storage, contracts, cipher }: ServiceContext,
  { axis, id }: { readonly axis: Axis; readonly id: string },
  given: unknown,
): Promise<{ readonly body: Uint8Array; readonly note?: string }> {
  const body = typeof given === 'string' ? Buffer.from(given) : given
  if (!(body instanceof Uint8Array))
    throw new ArgumentError(`expected body to be text or bytes, found ${typeof body}: serialize it`)
  const record = await storage[axis].get(id)
  if (record === undefined || record.state === 'succeeded' || record.state === 'leased')
    throw new InvalidOperationError(
      `expected ${id} to be waiting or a dead letter, found it ${record?.state ?? 'missing'}: check the id, and cancel a running message first`,
    )
  const { contractName: storedName, contractVersion, body: stored } = record.message
  const isRequest = storedName.startsWith(sqlRequests.prefix)
  const contractName = isRequest ? storedName.slice(sqlRequests.prefix.length) : storedName
  const limit = Math.max(mostBytes, 2 * stored.byteLength)
  if (body.byteLength > limit)
    throw new ArgumentError(
      `expected a body of at most ${String(limit)} bytes, found ${String(body.byteLength)}`,
    )
  const encrypted = await cipher.encryptLike(record.message, body)
  const payload = isRequest ? payloadOfRequest(body) : body
  const known = contracts
    .filter(({ name }) => name === contractName)
    .map((one) => (isRequest ? { ...one, serializer: jsonSerializer } : one))
  await checkPayload(known, { name: contractName, version: contractVersion }, payload)
  if (known.length > 0) return { body: encrypted }
  return {
    body: encrypted,
    note: `Only the JSON syntax was checked. The schema of ${contractName} is checked before its handler runs.`,
  }
}

/**
 * Validates a payload with the known versions of its contract. Without any, it checks only the JSON syntax.
 *
 * @throws PayloadError if its contract refuses it.
 */
export async function checkPayload(
  known: readonly MessageContract<unknown>[],
  { name, version }: Pick<MessageContract<unknown>, 'name' | 'version'>,
  body: Uint8Array,
): Promise<void> {
  const isJson = known.every(({ serializer = jsonSerializer }) => serializer === jsonSerializer)
  const fault = isJson ? jsonFault(body) : undefined
  if (known.length === 0 && fault !== undefined)
    throw new ArgumentError(
      `expected a body in JSON, found ${fault}: fix its syntax or, for another format, pass ${name} in contracts`,
    )
  if (known.length === 0) return
  try {
    await createContractRegistry(known).decode(name, version, body)
  } catch (error) {
    if (fault === undefined || !isLiteBusError(error, 'PAYLOAD_INVALID')) throw error
    throw new PayloadError(`expected a body of ${name} in JSON, found ${fault}: fix its syntax`)
  }
}

/** A request from SQL wraps its payload, which is JSON whatever the serializer of its contract. */
function payloadOfRequest(body: Uint8Array): Uint8Array {
  const fault = jsonFault(body)
  const request =
    fault === undefined ? (JSON.parse(new TextDecoder().decode(body)) as { payload?: unknown } | null) : null
  if (request?.payload === undefined)
    throw new ArgumentError(
      `expected a request from SQL with the member payload, found ${fault ?? 'none'}: start from the stored body, and change only that member`,
    )
  return jsonOf(request.payload)
}

/** A parsed value can fail only by its depth. */
function jsonOf(payload: unknown): Uint8Array {
  try {
    return Buffer.from(JSON.stringify(payload))
  } catch {
    throw new ArgumentError(
      'expected a payload that can be sent, found one that is nested too deeply: flatten it',
    )
  }
}

/** The message of the parser is not passed on, since it quotes the payload. */
export function jsonFault(body: Uint8Array): string | undefined {
  if (!isUtf8(body)) return 'bytes that are not UTF-8'
  const text = new TextDecoder().decode(body)
  if (parseError(text) === undefined) return undefined
  // Not every message has a position, so this searches for the longest prefix that fails only at its end.
  let [good, bad] = [0, text.length + 1]
  while (bad - good > 1) {
    const length = (good + bad) >>> 1
    const error = parseError(text.slice(0, length)) ?? endOfInput
    if (error === endOfInput || Number(/JSON at position (\d+)[^"]*$/u.exec(error)?.[1]) >= length)
      good = length
    else bad = length
  }
  const lines = text.slice(0, good).split('\n')
  return `a syntax error at line ${String(lines.length)}, column ${String((lines.at(-1)?.length ?? 0) + 1)}`
}

function parseError(text: string): string | undefined {
  try {
    JSON.parse(text)
    return undefined
  } catch (error) {
    return String(error)
  }
}
