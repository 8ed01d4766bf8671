/**
 * Returns a proxy that forwards each method call to the object that `current()` returns at that moment. Methods of
 * nested objects are forwarded too.
 */
export function forwardTo<T extends object>(current: () => T): T {
  const members = (Object.entries(current()) as [keyof T, unknown][]).map(([name, value]) => {
    if (typeof value === 'function')
      return [
        name,
        (...values: unknown[]) => (current()[name] as (...values: unknown[]) => unknown)(...values),
      ]
    return [
      name,
      typeof value === 'object' && value !== null ? forwardTo(() => current()[name] as object) : value,
    ]
  })
  return Object.fromEntries(members) as T
}
