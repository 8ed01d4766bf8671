import { types } from 'node:util'
import type { HeaderValue } from '@litebus/core'

/**
 * Converts a header value for the client. Types are explicit, since the client would pick the narrowest integer type.
 */
function writeValue(value: HeaderValue): unknown {
  if (typeof value === 'bigint') return { '!': 'long', value }
  if (typeof value === 'number') {
    if (!Number.isInteger(value) || value < -(2 ** 63) || value >= 2 ** 63) return { '!': 'double', value }
    if (!Number.isSafeInteger(value)) return writeValue(BigInt(value))
    return { '!': value >= -(2 ** 31) && value < 2 ** 31 ? 'int' : 'long', value }
  }
  if (typeof value !== 'object' || value === null) return value
  if (types.isUint8Array(value)) return Buffer.from(value)
  if (types.isDate(value)) return { '!': 'timestamp', value: Math.floor(value.getTime() / 1000) }
  if (Array.isArray(value)) return value.map(writeValue)
  return { '!': 'object', value: writeTable(value as Readonly<Record<string, HeaderValue>>) }
}

/** Converts each value of a header table for the client. */
export function writeTable(table: Readonly<Record<string, HeaderValue>>): Record<string, unknown> {
  return Object.fromEntries(Object.entries(table).map(([name, value]) => [name, writeValue(value)]))
}

/** Upper bound on the size of an encoded value, including its type and length. */
export function valueBytes(value: HeaderValue): number {
  if (typeof value === 'string' || types.isUint8Array(value)) return 5 + Buffer.byteLength(value)
  if (typeof value !== 'object' || value === null || types.isDate(value)) return 9
  const entries = Object.entries(value as Readonly<Record<string, HeaderValue>>)
  return entries.reduce((sum, [name, item]) => sum + 1 + Buffer.byteLength(name) + valueBytes(item), 5)
}
