/*
 * A message keeps its ordering key while it waits out an outage. Usually that costs nothing, since its dead letter would block the key
 * too. But a unique job, a tick, and a key under `onKeyDeadLetter: 'skip'` go on after a dead letter. One message whose endpoint
 * is gone for good must not hold up those for a day, so it gets no further slow attempt once newer work is waiting for it.
 */
import type { MessageStore, StoredMessage } from '@litebus/core'
import { defaultGroup, isTimerOrderingKey, missedHeader, nextTickHeader } from '@litebus/core/internal'

/** The parts of a processor that decide whether newer work is waiting. */
export interface HeldUpOptions {
  readonly store: Pick<MessageStore, 'query'>
  readonly onKeyDeadLetter: string
  readonly clock: { now(): number }
}

/** Whether giving up on a message would let newer work run. If the store does not answer, the message keeps its attempts. */
export async function holdsUpWork(
  { id, orderingKey, tenantId = '', group = defaultGroup, headers }: StoredMessage,
  { store, onKeyDeadLetter, clock }: HeldUpOptions,
  mayReleaseKey = false,
): Promise<boolean> {
  // Each of these ticks has to run, so the later ones wait, or are omitted if `overlap: 'skip'` says so.
  if (headers?.[missedHeader] === 'all') return false
  // Under `overlap: 'skip'`, the next tick is omitted, and so has no row that could wait.
  if (Date.parse(headers?.[nextTickHeader] ?? '') <= clock.now()) return true
  if (orderingKey === undefined) return false
  if (!isTimerOrderingKey(orderingKey) && (onKeyDeadLetter !== 'skip' || mayReleaseKey)) return false
  const page = await store
    .query(
      { orderingKey, tenants: [tenantId], groups: [group], states: ['awaiting', 'leased'], limit: 2 },
      { skipBodies: true },
    )
    .catch(() => undefined)
  return page?.records.some(({ message }) => message.id !== id) === true
}
