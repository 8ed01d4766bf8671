import type { MessageStore } from '@litebus/core'
import type { BusStorage } from '../plan/bus-options.ts'
import type { BusPlan } from '../plan/plan.ts'

/** The stored messages of a service that are not done, including delayed ones. Dead letters do not count. */
export interface Backlog {
  /** Messages in the outbox. */
  readonly unpublished: number
  /** Messages in the inbox, and up to 1000 timers that are due. */
  readonly unhandled: number
  /**
   * The number of messages that are still on the broker, or 1 if the broker does not report it. Present only
   * after a `drain` that ended before its sources were idle.
   */
  readonly unreceived?: number
}

const maxCountedTimers = 1000

/** Counts the backlog of some stores. */
export async function countBacklog<TTransaction>(plans: readonly BusPlan<TTransaction>[]): Promise<Backlog> {
  const count = async ({ storage, isVacantAndDown }: BusPlan<TTransaction>): Promise<Backlog> =>
    (await isVacantAndDown?.()) === true ? { unpublished: 0, unhandled: 0 } : countInStore(storage.given)
  return sumOfBacklogs(await Promise.all(plans.map(count)))
}

/** Adds up the backlogs of several stores. */
export function sumOfBacklogs(backlogs: readonly Backlog[]): Backlog {
  return backlogs.reduce((sum, one) => ({
    unpublished: sum.unpublished + one.unpublished,
    unhandled: sum.unhandled + one.unhandled,
  }))
}

/**
 * Counts the timers, then the inbox, then the outbox. Work moves in this direction, so a message that moves
 * between two counts is not missed.
 */
async function countInStore<TTransaction>(storage: BusStorage<TTransaction>): Promise<Backlog> {
  const pending = async (store: MessageStore<TTransaction>): Promise<number> => {
    const { awaiting, leased, retryScheduled } = await store.statusCounts()
    return awaiting + leased + retryScheduled
  }
  const unhandled = (await countDueTimers(storage)) + (await pending(storage.inbox))
  return { unpublished: await pending(storage.outbox), unhandled }
}

/** Counts up to `limit` due timers.  */
export async function countDueTimers<TTransaction>(
  { timers, operations }: BusStorage<TTransaction>,
  limit: number = maxCountedTimers,
): Promise<number> {
  const { now, nextTimerAt = Infinity } = await timers.state()
  if (nextTimerAt > now) return 0
  const earliest = await operations.timers(undefined, { limit })
  return Math.max(1, earliest.filter(({ item }) => item.dueAt.getTime() <= now).length)
}
