import type { EndedElsewhere } from '@litebus/core/adapter'
import type { AxisState } from './axis-state.ts'

/**
 * Whether one of these messages of the inbox is unfinished or a dead letter, or has ended after `time`. A message that has
 * moved to another row ends with that row.
 */
export function isActiveAfter(inbox: AxisState, ids: readonly (string | undefined)[], time: number): boolean {
  const chain = new Set(ids)
  for (const id of chain) {
    const row = inbox.byId.get(id ?? '')
    if (row === undefined) continue
    if (row.place !== 'done' || (row.endedAt ?? row.createdAt) > time) return true
    chain.add(row.movedTo)
  }
  return false
}

/** Asks the other partitions about some senders. Returns whether one that this inbox does not know may be active there. */
export async function askOtherPartitions(
  inbox: AxisState,
  ids: readonly (string | undefined)[],
  { elsewhere, ageMs }: { readonly elsewhere: EndedElsewhere; readonly ageMs: number },
): Promise<(id: string | undefined) => boolean> {
  const isUnknown = (id: string | undefined): id is string => id !== undefined && !inbox.byId.has(id)
  const ended = new Set(await elsewhere([...new Set(ids.filter(isUnknown))], ageMs))
  return (id) => isUnknown(id) && !ended.has(id)
}
