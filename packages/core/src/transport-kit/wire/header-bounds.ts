import { InboxIngressError } from '../../api/errors/errors.ts'
import type { Headers, HeaderValue } from '../../ports/transport/transport-message.ts'
import { isBrokerHeader, isListedHeader } from './header-names.ts'
import { isDate } from '../../util/time/is-date.ts'

/** Bounds of the headers of one delivery, checked before anything reads them. */
export interface HeaderBounds {
  /** Maximum number of application headers. @defaultValue 64 */
  readonly maxHeaders: number
  /** Bytes of a name in UTF-8. @defaultValue 128 */
  readonly maxNameBytes: number
  /** Bytes of one value. @defaultValue 8192 */
  readonly maxValueBytes: number
  /** Bytes of all names and values of the application. @defaultValue 32 768 */
  readonly maxTotalBytes: number
  /** Depth of tables and lists. @defaultValue 4 */
  readonly maxDepth: number
}

/** The default bounds for incoming messages. */
export const headerBounds: HeaderBounds = Object.freeze({
  maxHeaders: 64,
  maxNameBytes: 128,
  maxValueBytes: 8192,
  maxTotalBytes: 32_768,
  maxDepth: 4,
})

/**
 * Checks headers against the bounds. Headers defined by LiteBus do not count towards the totals, so that retries cannot
 * make a message unreadable, but each of their values has the usual limit. Headers added by a broker are not checked.
 *
 * @throws InboxIngressError naming the bound; never the value.
 */
export function checkHeaderBounds(headers: Headers, bounds: HeaderBounds = headerBounds): void {
  let count = 0
  let total = 0
  // Avoids allocating an array of names: this runs for every message.
  for (const name in headers) {
    const value = Object.hasOwn(headers, name) ? headers[name] : undefined
    if (value === undefined || isBrokerHeader(name)) continue
    const nameBytes = Buffer.byteLength(name)
    if (nameBytes > bounds.maxNameBytes) {
      throw exceeded(`header names of at most ${String(bounds.maxNameBytes)} bytes`, nameBytes)
    }
    const valueBytes = sizeOf(value, bounds, 0)
    if (valueBytes > bounds.maxValueBytes) {
      throw exceeded(`header values of at most ${String(bounds.maxValueBytes)} bytes`, valueBytes)
    }
    if (isListedHeader(name)) continue
    count += 1
    total += nameBytes + valueBytes
  }
  if (count > bounds.maxHeaders) throw exceeded(`at most ${String(bounds.maxHeaders)} headers`, count)
  if (total > bounds.maxTotalBytes) {
    throw exceeded(`at most ${String(bounds.maxTotalBytes)} bytes of headers`, total)
  }
}

/** Size of a header in bytes; undefined if its name or value exceeds a bound. Never throws. */
export function boundedSize(
  name: string,
  value: HeaderValue,
  bounds: HeaderBounds = headerBounds,
): number | undefined {
  const nameBytes = Buffer.byteLength(name)
  if (nameBytes === 0 || nameBytes > bounds.maxNameBytes) return undefined
  try {
    const valueBytes = sizeOf(value, bounds, 0)
    return valueBytes > bounds.maxValueBytes ? undefined : nameBytes + valueBytes
  } catch {
    return undefined
  }
}

function sizeOf(value: HeaderValue | undefined, bounds: HeaderBounds, depth: number): number {
  if (depth > bounds.maxDepth) throw exceeded(`headers nested at most ${String(bounds.maxDepth)} deep`, depth)
  if (typeof value === 'string') return Buffer.byteLength(value)
  if (value instanceof Uint8Array) return value.byteLength
  if (typeof value !== 'object' || value === null || isDate(value)) return 8
  let size = 0
  for (const [name, inner] of Object.entries(value as Record<string, HeaderValue>)) {
    size += (Array.isArray(value) ? 0 : Buffer.byteLength(name)) + sizeOf(inner, bounds, depth + 1)
    if (size > bounds.maxValueBytes) return size
  }
  return size
}

function exceeded(expected: string, found: number): InboxIngressError {
  return new InboxIngressError(`expected ${expected}, found ${String(found)}`, {
    deliveryFault: { part: 'headers', expected, found },
  })
}
