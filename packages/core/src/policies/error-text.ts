import { ownCode } from './classify-failure.ts'
import { unwrapException } from './unwrap-exception.ts'

/** Longest text of an error that is kept, in bytes of UTF-8. */
const errorTextBytes = 1024

/** The end of a `JSON.parse` error message, which quotes the input. */
const quotedJson = /, (?:\.\.\.)?"[\s\S]*"(?:\.\.\.)?(?= is not valid JSON)/u

/**
 * The text of any thrown value, for operators: at most 1 KB, truncated at a character boundary, with the message's
 * payload removed. Undefined if there is no text. Never throws.
 */
export function errorText(error: unknown, payload = ''): string | undefined {
  try {
    const inner = unwrapException(error)
    const text: unknown = typeof inner === 'object' && inner !== null ? (inner as Error).message : inner
    if (typeof text !== 'string' || text === '') return undefined
    const bare = payload.length > 2 ? text.replaceAll(payload, '[payload]') : text
    // Databases reject lone surrogates and NUL.
    return cut(codePrefix(inner) + bare.replace(quotedJson, ', the text'))
      .toWellFormed()
      .replaceAll('\0', '\uFFFD')
  } catch {
    return undefined
  }
}

/**
 * Codes like `card_declined` or 11000 are not used as failure codes, which reach logs and brokers, so prefix the text
 * with them.
 */
function codePrefix(error: unknown): string {
  if (typeof error !== 'object' || error === null || error instanceof DOMException) return ''
  const { code } = error as { readonly code?: unknown }
  const isCode = Number.isSafeInteger(code) || (typeof code === 'string' && /^[\w./-]{1,64}$/u.test(code))
  return isCode && ownCode(error) === undefined ? `${String(code)}: ` : ''
}

function cut(text: string): string {
  // Writes whole characters only.
  const { read } = new TextEncoder().encodeInto(text, new Uint8Array(errorTextBytes))
  return text.slice(0, read)
}
