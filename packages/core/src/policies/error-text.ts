import { isLiteBusError } from '../api/errors/litebus-error.ts'
import { ownCode } from './error-codes.ts'
import { sqlValueRemover } from './sql-values.ts'
import { isAggregate, unwrapException } from './unwrap-exception.ts'

/** Longest text of an error that is kept, in bytes of UTF-8. */
const errorTextBytes = 1024

/** The end of a `JSON.parse` error message, which quotes the input, and the start of that quotation. */
const quotedJson = /^, (?:\.\.\.)?"[\s\S]*"(?:\.\.\.)?(?= is not valid JSON)/u
const quotationStart = /, (?:\.\.\.)?"/u

/** Bounds a chain of causes, which may be circular. */
const maxCauses = 5
const maxNesting = 3

/** Where responses and their bodies state a reason. Other fields are not read: they may hold a request with its credentials. */
const reasonFields = [
  'status',
  'statusCode',
  'statusText',
  'message',
  'error',
  'error_description',
  'errors',
  'reason',
  'title',
  'detail',
]

/**
 * The text of any thrown value and its causes, for operators: at most 1 KB, truncated at a character boundary, with the
 * message's payload and the values of a failed statement removed. Undefined if there is no text. Never throws.
 */
export function errorText(error: unknown, payload = ''): string | undefined {
  const [first, ...causes] = chainOf(error, payload)
  if (first === undefined) return undefined
  // A long first text, such as an ORM's failed query, leaves half of the room to its causes.
  const tail = cut(
    causes.map((text) => `; caused by: ${text}`).join(''),
    Math.max(errorTextBytes / 2, errorTextBytes - Buffer.byteLength(first)),
  )
  return cut(first, errorTextBytes - Buffer.byteLength(tail)) + tail
}

/** The texts of an error and its causes, except those that an earlier text quotes. */
function chainOf(error: unknown, payload: string): readonly string[] {
  const texts: string[] = []
  try {
    let current = unwrapException(error)
    for (let depth = 0; depth <= maxCauses; depth += 1) {
      const text = ownText(current, payload)
      if (text !== '' && !texts.some((earlier) => earlier.includes(text)))
        texts.push(codePrefix(current) + text)
      // LiteBus errors omit the text of their cause on purpose: a parser or driver may quote payload fields or secrets.
      if (typeof current !== 'object' || current === null || isLiteBusError(current)) break
      current = unwrapException((current as Error).cause)
    }
  } catch {
    // A getter has thrown; the texts before it are still useful.
  }
  return texts
}

function ownText(error: unknown, payload: string): string {
  const text = sqlValueRemover(error)(reasonOf(error))
  const bare = payload.length > 2 ? text.replaceAll(payload, '[payload]') : text
  // Databases reject lone surrogates and NUL.
  return cut(withoutQuotedJson(bare), errorTextBytes).toWellFormed().replaceAll('\0', '\uFFFD')
}

/** Only the first quotation is tried. A search from each one would read the rest of the text again, and could not find more. */
function withoutQuotedJson(text: string): string {
  const start = text.search(quotationStart)
  return start < 0 ? text : text.slice(0, start) + text.slice(start).replace(quotedJson, ', the text')
}

/** The message of a thrown value, or else its fields that name a reason; then the errors of an aggregate. */
function reasonOf(error: unknown, depth = 0): string {
  if (typeof error === 'string' || typeof error === 'number') return String(error)
  if (typeof error !== 'object' || error === null || depth > maxNesting) return ''
  const inner = (value: unknown): string => reasonOf(value, depth + 1)
  if (Array.isArray(error)) return joined(error.slice(0, maxCauses).map(inner), '; ')
  const fields = error as Readonly<Record<string, unknown>>
  const { message } = fields
  const own = typeof message === 'string' ? message : ''
  if (isAggregate(error)) return joined([own, inner(error.errors)], ': ')
  if (own !== '' || isLiteBusError(error)) return own
  return joined(
    reasonFields.map((name) => {
      const text = inner(fields[name])
      return text && `${name}: ${text}`
    }),
    ', ',
  )
}

function joined(texts: readonly string[], separator: string): string {
  return [...new Set(texts)].filter((text) => text !== '').join(separator)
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

function cut(text: string, bytes: number): string {
  // Writes whole characters only.
  const { read } = new TextEncoder().encodeInto(text, new Uint8Array(bytes))
  return text.slice(0, read)
}
