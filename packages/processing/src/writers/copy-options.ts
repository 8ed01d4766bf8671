import { isData, isDate } from '@litebus/core/internal'

const nestedNames = new Set(['headers', 'idempotency', 'visibility', 'trace', 'at'])

/**
 * Copies the objects in the options of a write. They are read after the call has returned, and the caller may have
 * changed them by then, for example in a loop that awaits its sends together. Invalid values are left to the checks.
 */
export function copyOptions<T extends object>(options: T): T {
  let copy = options
  for (const name in options) if (nestedNames.has(name)) copy = { ...copy, [name]: copyOf(options[name]) }
  return copy
}

function copyOf(value: unknown): unknown {
  if (isDate(value)) return new Date(value.getTime())
  if (!isData(value) || Array.isArray(value)) return value
  return isDate(value['at']) ? { ...value, at: copyOf(value['at']) } : { ...value }
}
