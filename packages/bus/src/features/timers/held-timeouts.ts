/*
 * Delays the timeouts of workflows after an outage.
 *
 * A workflow can wait for a signal or a child job with a timeout. After an outage, the message that would end this
 * wait may still be on the broker. It may also be in the inbox, waiting for the handler that would send the signal.
 * That message and the timeout share no ordering key, so the timeout could be handled first. To prevent that, a due
 * timeout is held until the backlogs on the broker and in the inbox are gone. The same applies to the sleep of a job
 * that such a message could cancel.
 */
import type { InboxStore } from '@litebus/core'
import type { ServiceInstance, WorkflowStore } from '@litebus/core/adapter'
import { createKeyedQueue } from '@litebus/core/internal'
import { catchUpLimitMs, createCatchUp, type CatchUp, type CatchUpParts } from './catch-up.ts'

/**
 * The maximum size of `held`, which lists the workflows whose timeouts are being held back. The listed workflows are
 * woken as soon as the backlog is gone. If the list is full, the timeouts of further workflows are held too, but
 * nothing wakes those workflows. They continue when they next check their timeout by themselves.
 */
const maxWoken = 1000
const maxReported = 20
/**
 * A workflow may have to wait for an open transaction that is sending it a signal. During that wait, the workflow
 * calls `recordSender` every second, and `report` lists the workflow for operators. If it has not called
 * `recordSender` for this long, the workflow has continued, and is no longer listed.
 */
const senderSilenceMs = 10_000

/** Keeps the timeouts of signals and child jobs from overtaking the work that an outage has delayed. */
export interface HeldTimeouts extends Pick<CatchUp, 'storeFailed'> {
  /** Returns true if the due timeout of the workflow with this message id must not take effect yet. */
  holds(id: string, dueAt: number): Promise<boolean>
  /**
   * Called on every pass of the scheduler. Returns true if timeouts are still held. Otherwise wakes the workflows
   * whose timeouts were held, and returns false.
   */
  pass(maxLateMs: number): Promise<boolean>
  /**
   * Records for operators whether the workflow with this message id is waiting for an open transaction that is
   * sending it a signal.
   */
  recordSender(id: string, isOpen: boolean): void
  /**
   * Lists, for operators, the workflows whose timeout is postponed because the awaited signal or child result may be
   * on its way. Either the messages that piled up during an outage are not all handled yet, or the sender of a signal
   * has not committed yet.
   */
  report(): NonNullable<ServiceInstance['heldWaits']>
}

/** Creates the {@link HeldTimeouts} for one store of a bus. */
export function createHeldTimeouts(
  inbox: Pick<InboxStore, 'queueStatistics'> & {
    readonly steps: { readonly workflows: Pick<WorkflowStore, 'hasBacklog' | 'wake'> }
  },
  parts: CatchUpParts,
): HeldTimeouts {
  const { clock } = parts
  const { workflows } = inbox.steps
  const held = new Map<string, number>()
  const inOrder = createKeyedQueue()
  const catchUp = createCatchUp({
    ...parts,
    inbox: {
      hasBacklog: (ageMs) => workflows.hasBacklog(ageMs, [...held.keys()]),
      countByGroup: async () => (await inbox.queueStatistics())?.groups ?? [],
    },
  })
  /**
   * A timeout that becomes due after this time does not join the held ones. Otherwise a bulk of work in any group would stop
   * all workflows of the service for as long as it lasts.
   */
  let joinsUntil = Number.POSITIVE_INFINITY
  /** When held timeouts were last released. A timeout that was due by this time is not held again. */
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
        if (isFirst) joinsUntil = clock.now() + catchUpLimitMs
        else if (dueAt > joinsUntil) return false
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
