import type { Listed, ListPosition, ListRange, PartialList } from '@litebus/core/adapter'
import { invalidCursor, isPosition, asPartial, type List } from '../pages.ts'
import type { FanOut } from './fan-out.ts'
import { labelled, lowest } from './merge.ts'

/** A list that each partition has. */
interface PartitionedList<TPort, T> {
  readonly read: (port: TPort, range: ListRange) => ReturnType<List<T>> | undefined
  /** Ascends along the list. */
  readonly rank: (item: T) => number
  /** @defaultValue sets `partition` of the item */
  readonly label?: (item: T, partition: string) => T
  /** Combines the parts that two partitions have of one item; undefined for different items. @defaultValue all differ */
  readonly join?: (a: T, b: T) => T | undefined
}

/**
 * Reads a range of the merged list. Each partition keeps its own order, and a position holds one for each, so no item is
 * skipped or repeated, even if clocks differ or a partition misses a page.
 */
export async function readMerged<TPort, T extends object>(
  ports: FanOut<TPort>,
  range: ListRange,
  list: PartitionedList<TPort, T>,
): Promise<readonly Listed<T>[]> {
  return (await readMergedPart(ports, range, list)).items
}

/** Like `readMerged`, for lists that can stop early. */
export async function readMergedPart<TPort, T extends object>(
  ports: FanOut<TPort>,
  { limit, after }: ListRange,
  { read, rank, label = labelled, join }: PartitionedList<TPort, T>,
): Promise<PartialList<T>> {
  const positions = decode(after)
  const lists = await ports.read(async (port, name) => {
    const { items, stoppedAt } = asPartial((await read(port, { limit, after: positions.get(name) })) ?? [])
    return { name, unread: [...items], stoppedAt }
  })
  const merged: Listed<T>[] = []
  while (merged.length < limit) {
    const heads = lists.flatMap((list) =>
      list.unread[0] === undefined ? [] : { ...list, ...list.unread[0] },
    )
    const first = lowest(heads, ({ item }) => rank(item))
    if (first === undefined) break
    let item = label(first.item, first.name)
    for (const head of heads) {
      const joined = head === first ? item : join?.(item, head.item)
      if (joined === undefined) continue
      item = joined
      head.unread.shift()
      positions.set(head.name, head.position)
    }
    merged.push({ item, position: encode(positions) })
  }
  if (merged.length === limit || lists.every(({ stoppedAt }) => stoppedAt === undefined))
    return { items: merged }
  for (const { name, stoppedAt } of lists) if (stoppedAt !== undefined) positions.set(name, stoppedAt)
  return { items: merged, stoppedAt: encode(positions) }
}

/** The time in a version 7 UUID. */
export function timeOfId({ id }: { readonly id: string }): number {
  return Number.parseInt(id.slice(0, 8) + id.slice(9, 13), 16)
}

/** For each partition: its name, the length of its position, and that position. */
function encode(positions: ReadonlyMap<string, ListPosition>): ListPosition {
  return ['0', ...[...positions].flatMap(([name, position]) => [name, String(position.length), ...position])]
}

function decode(after: ListPosition | undefined): Map<string, ListPosition> {
  const [mark, ...rest] = after ?? ['0']
  const positions = new Map<string, ListPosition>()
  if (mark !== '0') throw invalidCursor()
  while (rest.length > 0) {
    const [name = '', length] = rest.splice(0, 2)
    const position: unknown = rest.splice(0, Number(length))
    if (!isPosition(position) || position === null) throw invalidCursor()
    positions.set(name, position)
  }
  return positions
}
