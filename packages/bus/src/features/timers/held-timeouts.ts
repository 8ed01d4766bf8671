/*
 * After an outage, the answer for which a workflow waits may be on the broker, or in the inbox before the handler that passes
 * it on. A timeout shares no ordering key with that message, so it waits until both backlogs are gone.
 */
import type { WorkflowStore } from '@litebus/core/adapter'
import { createKeyedQueue } from '@litebus/core/internal'
import { createCatchUp, type CatchUp, type CatchUpParts } from './catch-up.ts'

/** Further workflows are held too, but have to ask again by themselves. */
const maxWoken = 1000

/** Keeps the timeouts of signals and child jobs from overtaking the work that an outage has delayed. */
export interface HeldTimeouts extends Pick<CatchUp, 'storeFailed'> {
  /** Whether a timeout of this row, which is due, has to wait. */
  holds(id: string, dueAt: number): Promise<boolean>
  /** Called on every pass of the scheduler. Wakes the held rows once they may continue, and returns whether any are left. */
  pass(maxLateMs: number): Promise<boolean>
}

/** Creates them for one store of a bus. */
export function createHeldTimeouts(
  workflows: Pick<WorkflowStore, 'hasBacklog' | 'wake'>,
  parts: CatchUpParts,
): HeldTimeouts {
  const { clock } = parts
  const held = new Map<string, number>()
  const inOrder = createKeyedQueue()
  const catchUp = createCatchUp({
    ...parts,
    hasBacklog: (ageMs) => workflows.hasBacklog(ageMs, [...held.keys()]),
  })
  /** Timeouts that were due by this time have had their wait. */
  let releasedAt = Number.NEGATIVE_INFINITY
  const isHeld = (maxLateMs: number): Promise<boolean> =>
    catchUp.holds(clock.now(), Math.min(...held.values()), maxLateMs)
  return {
    storeFailed() {
      catchUp.storeFailed()
    },
    holds: async (id, dueAt) =>
      inOrder('timeouts', async () => {
        if (dueAt <= releasedAt) return false
        const isFirst = held.size === 0
        if (held.size < maxWoken) held.set(id, dueAt)
        if (isFirst && !(await isHeld(Number.POSITIVE_INFINITY))) held.clear()
        return held.size > 0
      }),
    pass: async (maxLateMs) =>
      inOrder('timeouts', async () => {
        if (await isHeld(maxLateMs)) return true
        if (held.size > 0) releasedAt = clock.now()
        for (const id of held.keys()) {
          held.delete(id)
          await workflows.wake(id)
        }
        return false
      }),
  }
}
