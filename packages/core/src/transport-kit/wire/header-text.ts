import type { HeaderValue } from '../../ports/transport/transport-message.ts'
import { textOf } from './header-readers.ts'

/**
 * Converts a header value to the text that handlers see. Tables and lists become JSON, with nested bytes as text, or as
 * base64 if they are not text. Top-level bytes that are not text become a JSON string of their base64. Only `null` has
 * no text.
 */
export function headerText(value: HeaderValue): string | undefined {
  return value === null ? undefined : (textOf(value) ?? JSON.stringify(value, jsonValue))
}

/** Control characters: absent from real text, but common in binary-encoded numbers. */
const controls = /\p{Cc}/u

/** Reads the raw value from its parent, since `Buffer.toJSON` runs before the replacer. */
function jsonValue(this: Readonly<Record<string, HeaderValue>>, name: string, value: unknown): unknown {
  const raw = this[name]
  if (raw instanceof Uint8Array) {
    const text = textOf(raw)
    return text === undefined || controls.test(text) ? Buffer.from(raw).toString('base64') : text
  }
  return typeof value === 'bigint' ? value.toString() : value
}
