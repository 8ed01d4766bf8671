import { FormatError } from '../../api/errors/errors.ts'
import type { Headers, HeaderValue } from '../../ports/transport/transport-message.ts'
import { isDate } from '../../util/time/is-date.ts'

const decoder = new TextDecoder('utf-8', { fatal: true })

/** Finds a header by name: an exact match first, then a case-insensitive one. */
export function findHeader(headers: Headers, name: string): HeaderValue | undefined {
  if (Object.hasOwn(headers, name)) return headers[name]
  // Most lookups are for absent headers, on every message: avoid allocating an array, and compare lengths first.
  for (const candidate in headers) {
    if (candidate.length !== name.length || candidate.toLowerCase() !== name.toLowerCase()) continue
    if (Object.hasOwn(headers, candidate)) return headers[candidate]
  }
  return undefined
}

/**
 * Reads a header as text, from the strings, bytes, numbers, booleans and dates of any broker. Absent, `null` and
 * blank values are `undefined`.
 *
 * @throws FormatError when the value is a table, a list, or bytes that are not UTF-8.
 */
export function readText(headers: Headers, name: string): string | undefined {
  const value = findHeader(headers, name)
  if (value === undefined || value === null) return undefined
  const text = textOf(value)
  if (text === undefined) {
    throw malformed({ name, expected: 'text', value }, typeName(value))
  }
  const trimmed = text.trim()
  return trimmed === '' ? undefined : trimmed
}

/** Reads an optional header as text; an unreadable value counts as absent. */
export function readLenientText(headers: Headers, name: string): string | undefined {
  const value = findHeader(headers, name)
  const text = value === undefined ? undefined : textOf(value)?.trim()
  return text === '' ? undefined : text
}

/**
 * Reads a header as a positive integer of at most 2³¹−1.
 *
 * @throws FormatError when the header has any other value.
 */
export function readPositiveInteger(headers: Headers, name: string): number | undefined {
  const number = readNonNegativeInteger(headers, name)
  if (number === 0) throw malformed({ name, expected: 'a positive integer', value: '0' }, '0')
  return number
}

/**
 * Reads a header as an integer from 0 to 2³¹−1.
 *
 * @throws FormatError when the header has any other value.
 */
export function readNonNegativeInteger(headers: Headers, name: string): number | undefined {
  const text = readText(headers, name)
  if (text === undefined) return undefined
  const number = /^\d{1,10}$/.test(text) ? Number(text) : Number.NaN
  if (!(number <= 2 ** 31 - 1)) {
    throw malformed({ name, expected: 'an integer from 0 to 2147483647', value: text }, 'something else')
  }
  return number
}

/** Text of a simple header value; `undefined` for tables, lists, `null` and bytes that are not UTF-8. */
export function textOf(value: HeaderValue): string | undefined {
  if (typeof value === 'string') return value
  if (value === null) return undefined
  if (value instanceof Uint8Array) return textOfBytes(value)
  if (isDate(value)) return Number.isNaN(value.getTime()) ? undefined : value.toISOString()
  return typeof value === 'object' ? undefined : String(value)
}

function textOfBytes(bytes: Uint8Array): string | undefined {
  try {
    return decoder.decode(bytes)
  } catch {
    return undefined
  }
}

interface MalformedHeader {
  readonly name: string
  readonly expected: string
  readonly value: HeaderValue
}

function malformed({ name, expected, value }: MalformedHeader, found: string): FormatError {
  const size = sizeOf(value)
  return new FormatError(`expected ${expected} in header ${name}, found ${found}`, {
    deliveryFault: {
      part: 'headers',
      header: name,
      expected,
      ...(size === undefined ? {} : { found: size }),
    },
  })
}

/** Size of a string or bytes value; undefined for other types. */
function sizeOf(value: HeaderValue): number | undefined {
  if (value instanceof Uint8Array) return value.byteLength
  return typeof value === 'string' ? Buffer.byteLength(value) : undefined
}

function typeName(value: HeaderValue): string {
  if (value instanceof Uint8Array) return 'bytes that are not UTF-8'
  if (Array.isArray(value)) return 'a list'
  return isDate(value) ? 'an invalid date' : 'a table'
}
