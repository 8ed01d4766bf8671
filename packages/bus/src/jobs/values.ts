/* Results and progress as stored: JSON text, or the empty text for `undefined`. */
import { isLiteBusError, PayloadError, type MessageContract } from '@litebus/core'
import { validate } from '@litebus/core/adapter'
import { jsonLosses, jsonLossesButDates, jsonRefusals } from '@litebus/core/internal'

const maxResultBytes = 65_536
const maxProgressBytes = 1024

/** @throws PayloadError unless callers will be able to read the result. */
export async function encodeResult(contract: MessageContract<unknown>, value: unknown): Promise<string> {
  const lossesOf = contract.result === true ? jsonLosses : jsonLossesButDates
  const text = encode(value, `a result of ${contract.name}`, maxResultBytes, lossesOf)
  await decodeResult(contract, text)
  return text
}

/** @throws PayloadError if the contract's `result` refuses it. */
export async function decodeResult(
  { name, version, result: schema = true }: MessageContract<unknown>,
  text: string,
): Promise<unknown> {
  if (schema === true) return decode(text)
  try {
    return await validate({ name, version, schema }, decode(text))
  } catch (cause) {
    if (!isLiteBusError(cause, 'PAYLOAD_INVALID')) throw cause
    throw new PayloadError(`invalid result: ${cause.message}; correct the handler or the schema in result`, {
      cause,
    })
  }
}

/** @throws PayloadError if it is too large, or JSON would change it. */
export function encodeProgress(value: unknown): string {
  return encode(value, 'progress', maxProgressBytes, jsonLosses)
}

/** Parses a stored value. */
export function decode(text = ''): unknown {
  return text === '' ? undefined : JSON.parse(text)
}

function encode(value: unknown, what: string, maxBytes: number, lossesOf: typeof jsonLosses): string {
  if (value === undefined) return ''
  const notJson = (found: readonly string[]): Error =>
    new PayloadError(`expected ${what} that JSON can carry, found ${found.join(', ')}; convert it`)
  let text: string
  let bytes: number
  try {
    text = JSON.stringify(value)
    bytes = Buffer.byteLength(text)
  } catch (cause) {
    throw notJson(jsonRefusals(value, cause))
  }
  if (bytes > maxBytes)
    throw new PayloadError(
      `expected ${what} of at most ${String(maxBytes)} bytes, found ${String(bytes)}; store the data elsewhere, and pass its address`,
    )
  const losses = lossesOf(value)
  if (losses.length > 0) throw notJson(losses)
  return text
}
