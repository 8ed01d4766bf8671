import { type MessageContract, PayloadError, isLiteBusError } from '@litebus/core'
import { upcast, validate, jsonRefusals, type jsonLosses } from '@litebus/core/internal'

/**
 * Encodes a result, progress or the value of a step.
 *
 * @throws PayloadError if the value is too large, or if `lossesOf` finds a part of it that JSON would change,
 * such as a `Map`.
 */
export function encodeJobValue(
  value: unknown,
  what: string,
  maxBytes: number,
  lossesOf: typeof jsonLosses | undefined,
): string {
  if (value === undefined) return ''
  let text: string
  let bytes: number
  try {
    text = JSON.stringify(value)
    bytes = Buffer.byteLength(text)
  } catch (cause) {
    throw notJson(what, jsonRefusals(value, cause))
  }
  if (bytes > maxBytes)
    throw new PayloadError(
      `expected ${what} of at most ${String(maxBytes)} bytes, found ${String(bytes)}; store the data elsewhere, and pass its address`,
    )
  const losses = lossesOf?.(value) ?? []
  if (losses.length > 0) throw notJson(what, losses)
  return text
}

/** The error for a value that JSON would change or refuse. */
export function notJson(what: string, found: readonly string[]): PayloadError {
  return new PayloadError(`expected ${what} that JSON can carry, found ${found.join(', ')}; convert it`)
}

/** Parses a stored result or progress: JSON text, or the empty text for `undefined`. */
export function parseJobValue(text: string): unknown {
  return text === '' ? undefined : JSON.parse(text)
}

/**
 * Parses, upcasts and validates a result that a handler of version `storedVersion` has returned.
 *
 * @throws PayloadError if an upcaster fails, or the contract's `result` refuses it.
 */
export async function decodeResult(
  { name, version, result: schema = true, upcastResult = {} }: MessageContract<unknown>,
  text: string,
  storedVersion: number = version,
): Promise<unknown> {
  const contract = { name, version, upcast: upcastResult, ...(schema !== true && { schema }) }
  try {
    let result = parseJobValue(text)
    // Integer keys are listed in ascending order.
    for (const from of Object.keys(upcastResult).map(Number))
      if (from >= storedVersion) result = await upcast(contract, from, result)
    return await validate(contract, result)
  } catch (cause) {
    if (!isLiteBusError(cause, 'PAYLOAD_INVALID')) throw cause
    const remedy =
      storedVersion === version
        ? 'correct the handler or the schema in result'
        : `it has version ${String(storedVersion)}, so ${storedVersion < version ? 'convert it in upcastResult' : 'deploy that version here'}`
    throw new PayloadError(`invalid result: ${cause.message}; ${remedy}`, { cause })
  }
}
