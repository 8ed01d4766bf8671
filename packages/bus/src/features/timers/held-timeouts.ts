/*
 * After an outage, the answer for which a workflow waits may be on the broker, or in the inbox before the handler that passes
 * it on. A timeout shares no ordering key with that message, so it waits until both backlogs are gone.
 */
import type { ServiceInstance, WorkflowStore } from '@litebus/core/adapter'
import { createKeyedQueue } from '@litebus/core/internal'
import { createCatchUp, type CatchUp, type CatchUpParts } from './catch-up.ts'

/** Further workflows are held too, but have to ask again by themselves. */
const maxWoken = 1000
const maxReported = 20
/** A workflow asks for its sender every second, so one that has been silent for this long has continued. */
const senderSilenceMs = 10_000

/** Keeps the timeouts of signals and child jobs from overtaking the work that an outage has delayed. */
export interface HeldTimeouts extends Pick<CatchUp, 'storeFailed'> {
  /** Whether a timeout of this row, which is due, has to wait. */
  holds(id: string, dueAt: number): Promise<boolean>
  /** Called on every pass of the scheduler. Wakes the held rows once they may continue, and returns whether any are left. */
  pass(maxLateMs: number): Promise<boolean>
  /** Records for operators whether a wait of this row has found a transaction that is sending it a signal. */
  recordSender(id: string, isOpen: boolean): void
  /** The waits that are held, for the report of the instance. */
  report(): NonNullable<ServiceInstance['heldWaits']>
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
  const senders = new Map<string, { readonly since: number; readonly seenAt: number }>()
  return {
    recordSender(id, isOpen) {
      const seenAt = clock.monotonic()
      if (!isOpen) senders.delete(id)
      else if (senders.size < maxReported || senders.has(id))
        senders.set(id, { since: senders.get(id)?.since ?? seenAt, seenAt })
    },
    report() {
      const now = clock.monotonic()
      for (const [id, { seenAt }] of senders) if (now - seenAt > senderSilenceMs) senders.delete(id)
      return [
        ...[...held]
          .slice(0, maxReported)
          .map(([id, dueAt]) => ({ id, hold: 'backlog' as const, overdueMs: clock.now() - dueAt })),
        ...[...senders].map(([id, { since }]) => ({
          id,
          hold: 'openSender' as const,
          overdueMs: Math.round(now - since),
        })),
      ]
    },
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
