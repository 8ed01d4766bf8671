/** An object whose methods, also those of nested objects, call whichever object `current` returns at the time. */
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
