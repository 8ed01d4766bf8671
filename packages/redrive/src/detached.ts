import { types } from 'node:util'

/**
 * Whether a value is an instance of a broker client's class, which a copy would lose: for example, a .NET
 * `DateTimeOffset` on Service Bus.
 */
export function isOfClient(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return false
  if (types.isDate(value) || types.isUint8Array(value) || Array.isArray(value)) return false
  const prototype: unknown = Object.getPrototypeOf(value)
  return prototype !== null && Object.getPrototypeOf(prototype) !== null
}

/** A deep copy that owns its bytes: clients return buffer views, each of which keeps a whole fetch in memory. */
export function detached<T>(value: T): T
export function detached(value: unknown): unknown {
  if (typeof value !== 'object' || value === null || types.isDate(value) || isOfClient(value)) return value
  // The Service Bus client sends a value as binary only if it is a Buffer.
  if (Buffer.isBuffer(value)) return Buffer.from(new Uint8Array(value).buffer)
  if (types.isUint8Array(value)) return new Uint8Array(value)
  if (Array.isArray(value)) return value.map((inner: unknown) => detached(inner))
  return Object.fromEntries(Object.entries(value).map(([name, inner]) => [name, detached(inner)]))
}
