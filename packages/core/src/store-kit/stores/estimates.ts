import type { GroupCounts, QueueStatistics } from '../../ports/operations/message-query.ts'
import type { MessageAdministration } from '../../ports/queue/message-store.ts'
import type { SharedChores } from '../../ports/runtime/shared-chores.ts'

/** A store counts up to this many unfinished messages exactly. It may estimate a longer backlog. */
export const exactlyCounted = 10_000

/** A count as text. An estimate keeps two digits, as in "about 120000". */
export function describeCount(
  count: number,
  isEstimate = false,
  format: (count: number) => string = String,
): string {
  return isEstimate && count > 0 ? `about ${format(Number(count.toPrecision(2)))}` : format(count)
}

/** How long all instances share the counts that one of them has read. */
const sharedMs = 10_000

/** Counting up to this many messages costs little more than reading the counts of another instance. */
const shortQueue = 1000

/** Counts a short queue at each call. While the queue is long, one instance counts for all. */
export function shareCounts(
  chores: SharedChores,
  count: (includeBlocked: boolean) => Promise<QueueStatistics>,
): MessageAdministration['queueStatistics'] {
  let isShort = false
  return async ({ includeBlocked = false } = {}) => {
    const name = `counts by group ${String(includeBlocked)}`
    // As a new holder, the instance that has counted gets the stored result too.
    const claim = { name, holder: crypto.randomUUID(), holdMs: sharedMs }
    const counts = isShort
      ? await count(includeBlocked)
      : (await chores.run(claim, () => count(includeBlocked)))?.value
    isShort =
      counts !== undefined &&
      counts.awaiting + counts.leased + counts.retryScheduled + counts.parked <= shortQueue
    return counts
  }
}

/** Adds the totals to the counts of the groups. */
export function statisticsOf(groups: readonly GroupCounts[], keysBlocked: number): QueueStatistics {
  const sum = (field: Exclude<keyof GroupCounts, 'group' | 'oldestDueAgeMs'>): number =>
    groups.reduce((total, counts) => total + counts[field], 0)
  const ages = groups.flatMap(({ oldestDueAgeMs }) => oldestDueAgeMs ?? [])
  return {
    awaiting: sum('awaiting') + sum('delayed'),
    leased: sum('leased'),
    retryScheduled: sum('retryScheduled'),
    parked: sum('parked'),
    keysBlocked,
    ...(ages.length > 0 && { oldestDueAgeMs: Math.max(...ages) }),
    groups,
  }
}
