/* Results and progress as stored: JSON text, or the empty text for `undefined`. */
import { InvalidOperationError, isLiteBusError, type MessageContract } from '@litebus/core'
import { jsonLosses, stepValueLosses, storedValueLosses } from '@litebus/core/internal'
import { decodeResult, defaultMaxMessageBytes, encodeJobValue, notJson } from '@litebus/processing/internal'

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

/** @throws PayloadError unless callers will be able to read the result, and get what the handler has returned. */
export async function encodeResult(
  contract: MessageContract<unknown>,
  value: unknown,
  { maxBytes, isStrict }: { readonly maxBytes: number; readonly isStrict: boolean },
): Promise<string> {
  const { name, version, result: schema = true } = contract
  const what = `a result of ${name}`
  const text = encodeJobValue(value, what, maxBytes, isStrict && schema === true ? jsonLosses : undefined)
  const received = await decodeResult(contract, text).catch((error: unknown) => {
    // If JSON has emptied a value, that is the cause to report.
    const emptied = isStrict && isLiteBusError(error, 'PAYLOAD_INVALID') ? stepValueLosses(value) : []
    throw emptied.length > 0 ? notJson(what, emptied) : error
  })
  if (!isStrict || schema === true || text === '') return text
  const losses = await storedValueLosses({ name, version, schema }, value, { text, received })
  if (losses.length > 0) throw notJson(what, losses)
  return text
}

/** @throws PayloadError if JSON cannot carry it or, with `isStrict`, would change it. */
export function encodeProgress(value: unknown, isStrict: boolean): string {
  return encodeJobValue(value, 'progress', Infinity, isStrict ? jsonLosses : undefined)
}

/** `reportOutput` of a context that has no output. */
export function refuseOutput(): never {
  throw new InvalidOperationError(
    'expected the context of a job, or of a step of a job, found another; declare the contract with defineJob, and in a workflow use the context of a step',
  )
}
