import { types } from 'node:util'

/** Whether a value is of a class of its client, which no copy has: a `DateTimeOffset` of .NET on Service Bus, for example. */
export function isOfClient(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return false
  if (types.isDate(value) || types.isUint8Array(value) || Array.isArray(value)) return false
  const prototype: unknown = Object.getPrototypeOf(value)
  return prototype !== null && Object.getPrototypeOf(prototype) !== null
}

/** A copy with bytes of its own: a client hands out views, each of which keeps a whole fetch in memory. */
export function detached<T>(value: T): T
export function detached(value: unknown): unknown {
  if (typeof value !== 'object' || value === null || types.isDate(value) || isOfClient(value)) return value
  // The client of Service Bus sends bytes as bytes only in a Buffer.
  if (Buffer.isBuffer(value)) return Buffer.from(new Uint8Array(value).buffer)
  if (types.isUint8Array(value)) return new Uint8Array(value)
  if (Array.isArray(value)) return value.map((inner: unknown) => detached(inner))
  return Object.fromEntries(Object.entries(value).map(([name, inner]) => [name, detached(inner)]))
}
