import type { StatusCounts } from '@litebus/core'
import type { WorkCount } from '@litebus/core/adapter'

/** The item of the lowest rank; of several, the first. */
export function lowest<T>(items: readonly T[], rank: (item: T) => number): T | undefined {
  return items.reduce<T | undefined>(
    (best, item) => (best === undefined || rank(item) < rank(best) ? item : best),
    undefined,
  )
}

/** Joins lists, and combines the items that agree in some fields or, without `fields`, in all. By default, the first is kept. */
export function mergeBy<T>(
  lists: readonly (readonly T[])[],
  fields?: readonly (keyof T)[],
  combine: (a: T, b: T) => T = (a) => a,
): T[] {
  const keyOf = (item: T): string => JSON.stringify(fields?.map((name) => item[name]) ?? item)
  return [...Map.groupBy(lists.flat(), keyOf).values()].map((items) => items.reduce(combine))
}

/** Like `mergeBy`, for items that are combined as by `added`. */
export function sumBy<T extends object>(
  lists: readonly (readonly T[])[],
  fields: readonly (keyof T)[],
  ...members: [sums: readonly Numeric<T>[], maxima?: readonly Numeric<T>[]]
): T[] {
  return mergeBy(lists, fields, (a, b) => added(a, b, ...members))
}

/** One member of several results, such as those of each store, as one list. */
export function collect<T, Name extends keyof T>(
  results: readonly T[],
  name: Name,
): FlatArray<T[Name][], 1>[] {
  return results.map((one) => one[name]).flat()
}

type Numeric<T> = { [K in keyof T]-?: T[K] extends number | undefined ? K : never }[keyof T]

/** Combines two records: some members are added, and of others the greater is taken. The rest are those of `a`. */
export function added<T extends object>(
  a: T,
  b: T,
  sums: readonly Numeric<T>[],
  maxima: readonly Numeric<T>[] = [],
): T {
  const members = [...sums, ...maxima]
    .filter((name) => (a[name] ?? b[name]) !== undefined)
    .map((name) => {
      const [one, other] = [Number(a[name] ?? 0), Number(b[name] ?? 0)]
      return [name, sums.includes(name) ? one + other : Math.max(one, other)] as const
    })
  return { ...a, ...Object.fromEntries(members), ...('isEstimate' in b && { isEstimate: true }) }
}

/** The counts of two stores. */
export function addStatusCounts(a: StatusCounts, b: StatusCounts): StatusCounts {
  return added(
    a,
    b,
    ['awaiting', 'leased', 'retryScheduled', 'parked', 'cancelled', 'keysBlocked'],
    ['oldestDueAgeMs'],
  )
}

/** The largest sums of counts by name. */
export function largestCounts(lists: readonly (readonly WorkCount[])[], limit?: number): WorkCount[] {
  return sumBy(lists, ['name'], ['count'])
    .sort((a, b) => b.count - a.count)
    .slice(0, limit)
}

/** The earlier of two times. */
export function earlier(a: Date, b: Date): Date {
  return a <= b ? a : b
}

/** The later of two times. */
export function later(a: Date, b: Date): Date {
  return a >= b ? a : b
}

/** Says which partition has an item. */
export function labelled<T extends object>(item: T, partition: string): T {
  return { ...item, partition }
}
