import type { Listed, ListPosition, ListRange } from '@litebus/core/adapter'

/** Sorts items by position, and returns those of a range. */
export function inRange<T>(
  items: readonly Listed<T>[],
  { limit, after }: ListRange,
): Promise<readonly Listed<T>[]> {
  const rest = items.filter(({ position }) => after === undefined || compare(position, after) > 0)
  return Promise.resolve(rest.sort((a, b) => compare(a.position, b.position)).slice(0, limit))
}

function compare([a, ...restOfA]: ListPosition, [b, ...restOfB]: ListPosition): number {
  return (
    Number(a) - Number(b) || Buffer.compare(Buffer.from(restOfA.join('\0')), Buffer.from(restOfB.join('\0')))
  )
}
