/* Results and progress as stored: JSON text, or the empty text for `undefined`. */
import type { MessageContract } from '@litebus/core'
import { decodeResult, encodeJobValue, jsonLosses, jsonLossesButDates } from '@litebus/core/internal'

const maxResultBytes = 65_536
const maxProgressBytes = 1024

/** @throws PayloadError unless callers will be able to read the result. */
export async function encodeResult(contract: MessageContract<unknown>, value: unknown): Promise<string> {
  const lossesOf = contract.result === true ? jsonLosses : jsonLossesButDates
  const text = encodeJobValue(value, `a result of ${contract.name}`, maxResultBytes, lossesOf)
  await decodeResult(contract, text)
  return text
}

/** @throws PayloadError if it is too large, or JSON would change it. */
export function encodeProgress(value: unknown): string {
  return encodeJobValue(value, 'progress', maxProgressBytes, jsonLosses)
}
