import { Buffer } from 'node:buffer'
import { ArgumentError } from '@litebus/core'
import type { Axis, Listed, ListPosition, ListRange, PartialList } from '@litebus/core/adapter'
import { axes, isStorable } from './arguments.ts'
import type { Page, PageRequest } from './types.ts'

/** Reads a range of a sorted list. */
export type List<T> = (range: ListRange) => Promise<readonly Listed<T>[] | PartialList<T>>

/** The same list of the inbox and of the outbox. */
export function listsOfAxes<T>(read: (axis: Axis, range: ListRange) => ReturnType<List<T>>): List<T>[] {
  return axes.map((axis) => (range) => read(axis, range))
}

/** The answer of a list in its more general form. */
export function asPartial<T>(answer: Awaited<ReturnType<List<T>>>): PartialList<T> {
  return 'items' in answer ? answer : { items: answer }
}

/** Items that a filter reads at a time, and examines for one page. */
const [portion, mostExamined] = [1000, 5000]

/**
 * Reads one page of several lists, merged by ascending `rank`. Each list keeps its own order, and the cursor holds one
 * position per list, so no item is skipped or repeated. With `accepts`, or if a list stops early, a page that is not the
 * last can be short or empty.
 */
export async function readPage<T>(
  lists: readonly List<T>[],
  { limit, after }: PageRequest & { readonly limit: number },
  rank: (item: T) => number,
  accepts?: (item: T) => boolean | Promise<boolean>,
): Promise<Page<T>> {
  const start = after === undefined ? [] : decodeCursor(after, lists.length)
  const read = async (list: List<T>, range: ListRange) => {
    const { items, stoppedAt } = asPartial(await list(range))
    return { unread: [...items], stoppedAt, mayHaveMore: items.length === range.limit }
  }
  const readers = await Promise.all(
    lists.map(async (list, index) => {
      const position = start[index] ?? undefined
      return { list, position, ...(await read(list, { limit: limit + 1, after: position })) }
    }),
  )
  const rankOfNext = ({ unread: [next] }: (typeof readers)[number]): number =>
    next === undefined ? Infinity : rank(next.item)
  const items: T[] = []
  for (let examined = 0; ; examined += 1) {
    const reader = readers.reduce((best, other) => (rankOfNext(other) < rankOfNext(best) ? other : best))
    const next = reader.unread.shift()
    if (next === undefined) {
      if (readers.every(({ stoppedAt }) => stoppedAt === undefined)) return { items }
      const positions = readers.map(({ stoppedAt, position }) => stoppedAt ?? position)
      return { items, next: encodeCursor(positions), stoppedEarly: true }
    }
    const isWanted = (await accepts?.(next.item)) ?? true
    if ((isWanted && items.length === limit) || examined === mostExamined) break
    if (isWanted) items.push(next.item)
    reader.position = next.position
    if (reader.unread.length > 0 || !reader.mayHaveMore) continue
    Object.assign(reader, await read(reader.list, { limit: portion, after: next.position }))
  }
  return { items, next: encodeCursor(readers.map(({ position }) => position)) }
}

/** The cursor that continues each list after its position. */
export function encodeCursor(positions: readonly (ListPosition | undefined)[]): string {
  return Buffer.from(JSON.stringify(positions)).toString('base64url')
}

/** @throws ArgumentError unless it has the positions of `count` lists. */
export function decodeCursor(cursor: string, count: number): readonly (ListPosition | null)[] {
  try {
    const positions: unknown = JSON.parse(Buffer.from(cursor, 'base64url').toString())
    if (Array.isArray(positions) && positions.length === count && positions.every(isPosition))
      return positions
  } catch {
    // Reported below.
  }
  throw invalidCursor()
}

/** The error for a cursor that no page has returned. */
export function invalidCursor(): ArgumentError {
  return new ArgumentError('expected after to be the cursor of the previous page, found other text')
}

/** Whether a part of a cursor can be passed to a store. */
export function isPosition(value: unknown): value is ListPosition | null {
  return (
    value === null ||
    (Array.isArray(value) && value.every(isStorable) && /^-?\d{1,18}$/u.test(value[0] ?? ''))
  )
}
