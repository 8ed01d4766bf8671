import { validate } from '../contracts/contract-registry.ts'
import type { MessageContract } from '../contracts/message-contract.ts'
import { PayloadError } from '../errors/errors.ts'
import { isLiteBusError } from '../errors/litebus-error.ts'

/** Parses a stored result or progress: JSON text, or the empty text for `undefined`. */
export function parseJobValue(text: string): unknown {
  return text === '' ? undefined : JSON.parse(text)
}

/**
 * Parses and validates a stored result.
 *
 * @throws PayloadError if the contract's `result` refuses it.
 */
export async function decodeResult(
  { name, version, result: schema = true }: MessageContract<unknown>,
  text: string,
): Promise<unknown> {
  if (schema === true) return parseJobValue(text)
  try {
    return await validate({ name, version, schema }, parseJobValue(text))
  } catch (cause) {
    if (!isLiteBusError(cause, 'PAYLOAD_INVALID')) throw cause
    throw new PayloadError(`invalid result: ${cause.message}; correct the handler or the schema in result`, {
      cause,
    })
  }
}
