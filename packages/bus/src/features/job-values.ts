/* Results and progress as stored: JSON text, or the empty text for `undefined`. */
import type { MessageContract } from '@litebus/core'
import {
  decodeResult,
  defaultMaxMessageBytes,
  encodeJobValue,
  jsonLosses,
  jsonLossesButDates,
} from '@litebus/core/internal'

/** Larger progress is skipped. */
export const maxProgressBytes = 65_536

/** The most bytes in a result or the value of a step, and in all steps or all signals of a message. */
export function valueLimits({
  maxMessageBytes = defaultMaxMessageBytes,
}: {
  readonly maxMessageBytes?: number | undefined
}): {
  readonly each: number
  readonly total: number
} {
  // With 0, messages have no limit. A value has to fit into a statement.
  const each = Math.max(65_536, Math.min(maxMessageBytes || Infinity, 64 * 2 ** 20))
  return { each, total: 4 * Math.max(each, defaultMaxMessageBytes) }
}

/** @throws PayloadError unless callers will be able to read the result. */
export async function encodeResult(
  contract: MessageContract<unknown>,
  value: unknown,
  maxBytes: number,
): Promise<string> {
  const lossesOf = contract.result === true ? jsonLosses : jsonLossesButDates
  const text = encodeJobValue(value, `a result of ${contract.name}`, maxBytes, lossesOf)
  await decodeResult(contract, text)
  return text
}

/** @throws PayloadError if JSON would change it. */
export function encodeProgress(value: unknown): string {
  return encodeJobValue(value, 'progress', Infinity, jsonLosses)
}
