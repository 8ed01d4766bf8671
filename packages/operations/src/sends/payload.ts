import { Buffer } from 'node:buffer'
import { ArgumentError } from '@litebus/core'
import { jsonFault } from '../correction.ts'

/**
 * Parses the JSON that an operator has entered into the value that the application would pass to `bus.send`.
 *
 * @throws ArgumentError without quoting the payload.
 */
export function parsePayload(given: unknown): unknown {
  const body = typeof given === 'string' ? Buffer.from(given) : given
  if (!(body instanceof Uint8Array))
    throw new ArgumentError(`expected body to be text or bytes, found ${typeof body}: serialize it`)
  const fault = jsonFault(body)
  if (fault !== undefined)
    throw new ArgumentError(`expected a payload in JSON and UTF-8, found ${fault}: correct it`)
  try {
    // The decoder drops a byte order mark.
    return JSON.parse(new TextDecoder().decode(body), refuseRounding)
  } catch (error) {
    if (!(error instanceof RangeError)) throw error
    throw new ArgumentError(
      'expected a payload that can be sent, found one that is nested too deeply: flatten it',
    )
  }
}

/** A rounded id would name another record. */
function refuseRounding(_: string, value: unknown, { source = '' }: { source?: string } = {}): unknown {
  if (typeof value !== 'number') return value
  if (Number.isFinite(value) && (!/^-?\d+$/u.test(source) || Number.isSafeInteger(value))) return value
  throw new ArgumentError(
    'expected numbers that JavaScript keeps exactly, found one that it would round: write it as a string',
  )
}
