import { ok } from 'node:assert/strict'
import type { FireOptions, NewMessage, TimerStore } from '@litebus/core/adapter'
import { uuidV7 } from '@litebus/core/internal'
import { aMessage, leaseAll, only } from '../../store/support.ts'
import type { StorageUnderTest } from '../bus-storage-fixture.ts'
import { hourMs } from '../support.ts'

type NewTimer = Parameters<TimerStore['set']>[0]

/** The key of `aTimer`. */
export const timerKey = { contractName: 'orders.placed', key: 'order-1' }
/** A due time that no case reaches. */
export const later: { readonly afterMs: number } = { afterMs: hourMs }
/** Gives each message one row. */
export const unchanged = (message: NewMessage): NewMessage[] => [message]
/** A series that is due. */
export const series = { recurrence: 'each second', tickAt: 2000 }
/** Advances it by a second. */
export const ticking: FireOptions = {
  isCancellable: true,
  tickOf: ({ message, tickAt }) => ({
    message: { ...message, id: uuidV7() },
    merges: true,
    tickAt: tickAt + 1000,
    dueAt: tickAt + 1000,
  }),
}

/** Builds a timer that is due. */
export function aTimer(over: Partial<NewTimer> = {}): NewTimer {
  return { key: timerKey.key, message: aMessage(), due: { at: new Date(2000) }, ...over }
}

/** Sets and fires a timer that can still be cancelled, and returns the `timerId` of its leased message. */
export async function fired(storage: StorageUnderTest, timer: NewTimer = aTimer()): Promise<string> {
  const { timers } = storage
  await timers.set(timer)
  await timers.fire(unchanged, { isCancellable: true })
  const { timerId } = only(await leaseAll(storage.inbox)).message
  ok(timerId !== undefined, 'expected the message of a cancellable timer to have a timerId')
  return timerId
}
