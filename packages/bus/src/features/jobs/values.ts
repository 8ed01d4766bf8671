/* Results and progress as stored: JSON text, or the empty text for `undefined`. */
import { PayloadError, type MessageContract } from '@litebus/core'
import { decodeResult, jsonLosses, jsonLossesButDates, jsonRefusals } from '@litebus/core/internal'

const maxResultBytes = 65_536
const maxProgressBytes = 1024

/** @throws PayloadError unless callers will be able to read the result. */
export async function encodeResult(contract: MessageContract<unknown>, value: unknown): Promise<string> {
  const lossesOf = contract.result === true ? jsonLosses : jsonLossesButDates
  const text = encode(value, `a result of ${contract.name}`, maxResultBytes, lossesOf)
  await decodeResult(contract, text)
  return text
}

/** @throws PayloadError if it is too large, or JSON would change it. */
export function encodeProgress(value: unknown): string {
  return encode(value, 'progress', maxProgressBytes, jsonLosses)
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
