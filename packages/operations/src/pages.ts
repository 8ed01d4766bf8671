import { Buffer } from 'node:buffer'
import { ArgumentError } from '@litebus/core'
import type { Listed, ListPosition, ListRange } from '@litebus/core/adapter'
import { isStorable } from './arguments.ts'
import type { Page, PageRequest } from './types.ts'

/** Reads a range of a sorted list. */
export type List<T> = (range: ListRange) => Promise<readonly Listed<T>[]>

/**
 * Reads one page of several lists, merged by ascending `rank`. Each list keeps its own order, and the cursor holds one
 * position per list, so no item is skipped or repeated.
 */
export async function readPage<T>(
  lists: readonly List<T>[],
  { limit, after }: PageRequest & { readonly limit: number },
  rank: (item: T) => number,
): Promise<Page<T>> {
  const start = after === undefined ? [] : decodeCursor(after, lists.length)
  const readers = await Promise.all(
    lists.map(async (list, index) => {
      const position = start[index] ?? undefined
      return { position, unread: [...(await list({ limit: limit + 1, after: position }))] }
    }),
  )
  const rankOfNext = ({ unread: [next] }: (typeof readers)[number]): number =>
    next === undefined ? Infinity : rank(next.item)
  const items: T[] = []
  for (;;) {
    const reader = readers.reduce((best, other) => (rankOfNext(other) < rankOfNext(best) ? other : best))
    const next = reader.unread.shift()
    if (next === undefined) return { items }
    if (items.length === limit) break
    items.push(next.item)
    reader.position = next.position
  }
  return {
    items,
    next: Buffer.from(JSON.stringify(readers.map(({ position }) => position))).toString('base64url'),
  }
}

function decodeCursor(cursor: string, count: number): readonly (ListPosition | null)[] {
  try {
    const positions: unknown = JSON.parse(Buffer.from(cursor, 'base64url').toString())
    if (Array.isArray(positions) && positions.length === count && positions.every(isPosition))
      return positions
  } catch {
    // Reported below.
  }
  throw new ArgumentError('expected after to be the cursor of the previous page, found other text')
}

function isPosition(value: unknown): value is ListPosition | null {
  return (
    value === null ||
    (Array.isArray(value) && value.every(isStorable) && /^-?\d{1,18}$/u.test(value[0] ?? ''))
  )
}
