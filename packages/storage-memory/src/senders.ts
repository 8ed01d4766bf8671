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
